/** The package has no types. */
declare module "stopword" {
  export const eng: readonly string[];
}
