/**
 * Whether a space may take more of something that all spaces share. It may while it has less than
 * what is left of twice the limit. So a space that is alone gets the whole limit, the next one half
 * as much, and so on. One that has nothing always gets some, and all together never have more than
 * twice the limit.
 * @param own what the space has. Work without a space counts like that of one more space.
 * @param all what all have together
 */
export function hasShare(own: number, all: number, limit: number): boolean {
  return own < 2 * limit - all;
}
