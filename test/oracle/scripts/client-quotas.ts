import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Session } from '../../support/requests/session.ts'
import { type Script, versionsOf } from '../support/script.ts'

type Entity = Readonly<Record<string, string | null>>
type Quotas = Readonly<Record<string, number | null>>

const EXACT = 0
const DEFAULT = 1
const SPECIFIED = 2
const LATEST = 1

/** Setting, describing, changing and removing client quotas, and invalid requests. */
export const clientQuotas: Script = {
  name: 'client-quotas',
  async run(t) {
    for (const version of versionsOf(ApiKey.AlterClientQuotas)) await everyLevel(t, version)
    await filters(t)
    await invalidAlterations(t)
  },
}

function alter(
  t: Session,
  label: string,
  entries: readonly (readonly [Entity, Quotas])[],
  { validateOnly = false, version = LATEST } = {},
) {
  const body = {
    entries: entries.map(([entity, quotas]) => ({
      entity: entityData(entity),
      ops: Object.entries(quotas).map(([key, value]) => ({
        key,
        value: value ?? 0,
        remove: value === null,
      })),
    })),
    validateOnly,
  }
  return t.request(label, ApiKey.AlterClientQuotas, version, body, { unordered: true })
}

const entityData = (entity: Entity) =>
  Object.entries(entity).map(([entityType, entityName]) => ({ entityType, entityName }))

type Component = readonly [entityType: string, matchType: number, match?: string | null]

/** Describes quotas. With `entries`, waits for that many, because changes apply asynchronously. */
function describe(
  t: Session,
  label: string,
  components: readonly Component[],
  { strict = false, version = LATEST, entries = -1 } = {},
) {
  const body = {
    components: components.map(([entityType, matchType, match = null]) => ({
      entityType,
      matchType,
      match,
    })),
    strict,
  }
  const until = (response: { entries?: unknown[] }) =>
    entries < 0 || response.entries?.length === entries
  return t.request(label, ApiKey.DescribeClientQuotas, version, body, { unordered: true, until })
}

const LEVELS: readonly Entity[] = [
  { user: 'alice', 'client-id': 'app' },
  { user: 'alice', 'client-id': null },
  { user: 'alice' },
  { user: null, 'client-id': 'app' },
  { user: null, 'client-id': null },
  { user: null },
  { 'client-id': 'app' },
  { 'client-id': null },
]

async function everyLevel(t: Session, version: number): Promise<void> {
  const rates = { producer_byte_rate: 1024, consumer_byte_rate: 2048 }
  await alter(
    t,
    'every level',
    LEVELS.map((entity) => [entity, rates]),
    { version },
  )
  const addresses: Entity[] = [{ ip: '127.0.0.1' }, { ip: 'localhost' }, { ip: null }]
  const creations = { connection_creation_rate: 10 }
  await alter(
    t,
    'addresses',
    addresses.map((entity) => [entity, creations]),
    { version },
  )
  await describe(t, 'everything', [], { version, entries: 11 })
  await alter(t, 'add, change and remove a quota', [
    [
      { user: 'alice' },
      { request_percentage: 12.5, producer_byte_rate: 1, consumer_byte_rate: null },
    ],
  ])
  await alter(t, 'validate only', [[{ user: 'bob' }, rates]], { version, validateOnly: true })
  const none = { producer_byte_rate: null, consumer_byte_rate: null }
  await alter(
    t,
    'removal',
    LEVELS.slice(3).map((entity) => [entity, none]),
    { version },
  )
  await alter(t, 'remove a missing quota', [[{ user: 'bob' }, none]], { version })
  await describe(t, 'remaining quotas', [], { version, entries: 6 })
  const rest = { ...none, request_percentage: null }
  await alter(
    t,
    'remove the remaining quotas',
    LEVELS.slice(0, 3).map((entity) => [entity, rest]),
    { version },
  )
  const closed = { connection_creation_rate: null }
  await alter(
    t,
    'addresses',
    addresses.map((entity) => [entity, closed]),
    { version },
  )
  await describe(t, 'nothing', [], { version, entries: 0 })
}

async function filters(t: Session): Promise<void> {
  await alter(t, 'quotas for the filters', [
    ...LEVELS.map((entity) => [entity, { controller_mutation_rate: 0.5 }] as const),
    [{ ip: '127.0.0.1' }, { connection_creation_rate: 5 }],
    [{ ip: null }, { connection_creation_rate: 5 }],
  ])
  await describe(t, 'all', [], { entries: 10 })
  for (const strict of [false, true]) {
    const request = (label: string, ...components: Component[]) =>
      describe(t, strict ? `${label}, strict` : label, components, { strict })
    await request('no components')
    await request('a user', ['user', EXACT, 'alice'])
    await request('the default user', ['user', DEFAULT])
    await request('any user', ['user', SPECIFIED])
    await request('any client', ['client-id', SPECIFIED])
    await request('a user and a client', ['user', EXACT, 'alice'], ['client-id', EXACT, 'app'])
    await request('a user and any client', ['user', EXACT, 'alice'], ['client-id', SPECIFIED])
    await request('the default user and client', ['user', DEFAULT], ['client-id', DEFAULT])
    await request('an unknown user', ['user', EXACT, 'bob'])
    await request('an address', ['ip', EXACT, '127.0.0.1'])
    await request('any address', ['ip', SPECIFIED])
  }
  await describe(t, 'no type [INVALID_REQUEST]', [['', EXACT, 'x']])
  await describe(t, 'an unknown type [UNSUPPORTED_VERSION]', [['group', EXACT, 'x']])
  await describe(t, 'a type twice [INVALID_REQUEST]', [
    ['user', EXACT, 'x'],
    ['user', SPECIFIED],
  ])
  await describe(t, 'an address and a user [INVALID_REQUEST]', [
    ['ip', SPECIFIED],
    ['user', SPECIFIED],
  ])
  await describe(t, 'an exact match without a name [INVALID_REQUEST]', [['user', EXACT]])
  await describe(t, 'a default with a name [INVALID_REQUEST]', [['user', DEFAULT, 'x']])
  await describe(t, 'any with a name [INVALID_REQUEST]', [['user', SPECIFIED, 'x']])
  await describe(t, 'an unknown match type [INVALID_REQUEST]', [['user', 3]])
}

async function invalidAlterations(t: Session): Promise<void> {
  const user = { user: 'carol' }
  const rate = { producer_byte_rate: 1 }
  await alter(t, 'nothing', [])
  await alter(t, 'an entity without a type [INVALID_REQUEST]', [[{}, rate]])
  await alter(t, 'an unknown type [INVALID_REQUEST]', [[{ group: 'g' }, rate]])
  await alter(t, 'an empty name [INVALID_REQUEST]', [[{ user: '' }, rate]])
  await alter(t, 'a user at an address [INVALID_REQUEST]', [[{ user: 'u', ip: '127.0.0.1' }, rate]])
  await alter(t, 'an invalid address [INVALID_REQUEST]', [
    [{ ip: 'a..b' }, { connection_creation_rate: 1 }],
  ])
  await alter(t, 'an unknown key [INVALID_REQUEST]', [[user, { no_such_rate: 1 }]])
  await alter(t, 'removal of an unknown key [NONE]', [[user, { no_such_rate: null }]])
  await alter(t, 'an IP quota for a user [INVALID_REQUEST]', [
    [user, { connection_creation_rate: 1 }],
  ])
  await alter(t, 'a user quota for an IP [INVALID_REQUEST]', [[{ ip: '127.0.0.1' }, rate]])
  await alter(t, 'zero [INVALID_REQUEST]', [[user, { producer_byte_rate: 0 }]])
  await alter(t, 'a negative value [INVALID_REQUEST]', [[user, { request_percentage: -1 }]])
  await alter(t, 'a fraction of a byte [INVALID_REQUEST]', [[user, { producer_byte_rate: 1.5 }]])
  await alter(t, 'nearly a whole byte', [[user, { producer_byte_rate: 1.0000001 }]])
  await alter(t, 'too many bytes [INVALID_REQUEST]', [[user, { consumer_byte_rate: 1e19 }]])
  await alter(t, 'too many connections [INVALID_REQUEST]', [
    [{ ip: null }, { connection_creation_rate: 3e9 }],
  ])
  await alter(t, 'an entity twice [INVALID_REQUEST]', [
    [{ user: 'dave' }, rate],
    [{ user: 'dave' }, rate],
  ])
  await alter(t, 'two entities, one wrong [INVALID_REQUEST]', [
    [{ user: 'erin' }, rate],
    [{ user: '' }, rate],
  ])
  const entity = entityData({ user: 'frank', 'client-id': null })
  const op = { key: 'producer_byte_rate', value: 1, remove: false }
  const twice = { entries: [{ entity, ops: [op, op] }], validateOnly: false }
  await t.request('a key twice [INVALID_REQUEST]', ApiKey.AlterClientQuotas, LATEST, twice)
  await describe(t, 'resulting quotas', [['user', SPECIFIED]], { entries: 9 })
}
