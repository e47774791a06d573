import { t } from '#tap'
import { quotaEntity } from '../../../../src/metadata/client-quota.ts'
import { ClientLimits } from '../../../../src/security/quota/client-limits.ts'
import { ClientUsage, MAX_CLIENTS } from '../../../../src/security/quota/client-usage.ts'

type Names = readonly [user: string | null | undefined, clientId: string | null | undefined]

/** Quota entities in descending order of precedence. */
const LEVELS: readonly Names[] = [
  ['alice', 'app'],
  ['alice', null],
  ['alice', undefined],
  [null, 'app'],
  [null, null],
  [null, undefined],
  [undefined, 'app'],
  [undefined, null],
]

/** The limit of each entity is its place in `LEVELS`. */
const limitsOf = (levels: readonly Names[]) =>
  new ClientLimits(
    levels.map((names) => ({
      entity: quotaEntity(
        ['user', 'client-id'].flatMap((entityType, at) => {
          const entityName = names[at]
          return entityName === undefined ? [] : [{ entityType, entityName }]
        }),
      ),
      quotas: new Map([['rate', LEVELS.indexOf(names)]]),
    })),
    'rate',
  )

t.test('the most specific quota applies', async (t) => {
  const alice = { principal: 'User:alice', clientId: 'app' }
  const shared = LEVELS.map((_, level) => {
    const limit = limitsOf(LEVELS.slice(level)).of(alice)!
    t.equal(limit.perSecond, level)
    return [limit.user, limit.clientId]
  })
  t.strictSame(shared, [
    ['alice', 'app'],
    ['alice', 'app'],
    ['alice', undefined],
    ['alice', 'app'],
    ['alice', 'app'],
    ['alice', undefined],
    [undefined, 'app'],
    [undefined, 'app'],
  ])
  t.equal(limitsOf([]).of(alice), undefined)
  t.equal(limitsOf(LEVELS).of({ principal: 'User:bob', clientId: 'other' })!.perSecond, 4)
})

t.test('only user quotas apply to a client without a client id', async (t) => {
  for (const clientId of [null, '']) {
    const nameless = { principal: 'User:alice', clientId }
    t.equal(limitsOf(LEVELS).of(nameless)!.perSecond, 2)
    t.equal(limitsOf(LEVELS.slice(6)).of(nameless), undefined)
  }
})

t.test('evicts idle clients', async (t) => {
  const usage = new ClientUsage(() => ({}))
  const of = (client: string, nowMs: number) => usage.of(client, nowMs)
  const first = of('first', 0)
  t.equal(of('first', 3_599_999), first)
  of('second', 3_600_000)
  t.equal(usage.size, 2)
  of('second', 2 * 3_600_000)
  t.equal(usage.size, 1)
  for (let id = 0; id <= MAX_CLIENTS; id++) of(`client ${id}`, 2 * 3_600_000)
  t.equal(usage.size, MAX_CLIENTS)
})
