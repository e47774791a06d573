import { readFileSync, writeFileSync } from 'node:fs'
import type { Teardown } from '../../support/teardown.ts'
import { createCases } from './cases.ts'
import { buildClients, type CaseResults } from './clients.ts'
import type { Installation } from './installation.ts'

const FILE = 'test/compat/security/golden.json'
const CONCURRENCY = 3

type ResultsByClient = Record<string, CaseResults>

/** Reads the results recorded against Apache Kafka. */
export const readGolden = (): ResultsByClient => JSON.parse(readFileSync(FILE, 'utf8'))

export const writeGolden = (all: ResultsByClient): void =>
  writeFileSync(FILE, `${JSON.stringify(all, undefined, 2)}\n`)

export async function runAllClients(
  t: Teardown,
  installation: Installation,
): Promise<ResultsByClient> {
  const cases = createCases(installation)
  const clients = Object.entries(await buildClients(t))
  const names = clients.map(([name]) => name)
  const all: ResultsByClient = {}
  const work = async () => {
    for (let next = clients.shift(); next !== undefined; next = clients.shift()) {
      const [name, client] = next
      // Use one group per client, because their assignors are incompatible.
      const own = cases.map((each) => (each.group ? { ...each, group: each.group + name } : each))
      const seen = await client(own)
      all[name] = Object.fromEntries(
        own.filter((each) => each.name in seen).map((each) => [each.name, seen[each.name]!]),
      )
    }
  }
  await Promise.all(Array.from({ length: CONCURRENCY }, work))
  return Object.fromEntries(names.map((name) => [name, all[name]!]))
}
