/**
 * Decides whether a tenant may take more of a resource that all tenants share. It may while its own
 * use is below twice the limit minus the use of all tenants. So a tenant that is alone gets the
 * whole limit, the next one half as much, and so on. A tenant that has nothing always gets some,
 * and all together never have more than twice the limit.
 * @param own the tenant's use. Work without a tenant counts like that of one more tenant.
 * @param all the use of all tenants together
 */
export function hasShare(own: number, all: number, limit: number): boolean {
  return own < 2 * limit - all;
}
