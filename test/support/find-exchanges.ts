import type { ExchangeList } from '../../src/tools/console/capture/routes.ts'

/** Returns all matches of the inspector's search, which stops early on a busy machine. */
export async function findExchanges(
  get: (path: string) => Promise<ExchangeList>,
  query: string,
): Promise<ExchangeList['exchanges']> {
  let page = await get(`exchanges?${query}`)
  const found = [...page.exchanges]
  while (page.goOnBefore !== null) {
    page = await get(`exchanges?${query}&before=${page.goOnBefore}`)
    found.unshift(...page.exchanges)
  }
  return found
}
