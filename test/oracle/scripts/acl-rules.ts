import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Script, versionsOf } from '../support/script.ts'

const [TOPIC, GROUP, CLUSTER, TRANSACTIONAL_ID, DELEGATION_TOKEN, USER] = [2, 3, 4, 5, 6, 7]
const [ANY, MATCH, LITERAL, PREFIXED] = [1, 2, 3, 4]
const [ALL, READ, WRITE, CREATE_TOKENS] = [2, 3, 4, 13]
const [DENY, ALLOW] = [2, 3]
/** A code that is not valid in any of the enumerations. */
const UNKNOWN = 99
/** The maximum number of ACLs that one request may create or delete. */
const MAX_ACLS = 10_000

const RULE = {
  resourceType: TOPIC,
  resourceName: 'orders',
  resourcePatternType: LITERAL,
  principal: 'User:alice',
  host: '*',
  operation: READ,
  permissionType: ALLOW,
}
const EVERYTHING = {
  resourceTypeFilter: ANY,
  resourceNameFilter: null,
  patternTypeFilter: ANY,
  principalFilter: null,
  hostFilter: null,
  operation: ANY,
  permissionType: ANY,
}

/** Creating, describing and deleting ACLs on a broker with an authorizer. */
export const aclRules: Script = {
  name: 'acl-rules',
  config: {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  },
  async run(t) {
    for (const version of versionsOf(ApiKey.CreateAcls)) {
      const name = { resourceName: `orders-v${version}` }
      await create(t, 'none', version)
      await create(
        t,
        'two ACLs and a duplicate',
        version,
        name,
        { ...name, operation: WRITE },
        name,
      )
      await create(t, 'an existing ACL', version, name)
    }
    await create(t, 'every resource type', 3, ...KINDS)
    await create(t, 'unusual but valid ACLs [NONE]', 3, ...UNUSUAL)
    await create(t, 'invalid ACLs and a valid one [ANY_ERROR]', 3, ...INVALID, {
      resourceName: 'beside',
    })
    for (const wrong of FILTER_ONLY) {
      const label = `${JSON.stringify(wrong)} and a valid ACL [ANY_ERROR]`
      await create(t, label, 3, wrong, { resourceName: 'beside nonsense' })
    }
    await awaitResources(t, { resourceNameFilter: 'beside' }, 1)
    for (const version of versionsOf(ApiKey.DescribeAcls)) {
      await describe(t, 'everything', version, {})
      await describe(t, 'by topic', version, { resourceTypeFilter: TOPIC })
    }
    for (const [label, filter] of Object.entries(FILTERS)) await describe(t, label, 3, filter)
    for (const version of versionsOf(ApiKey.DeleteAcls)) {
      const ofVersion = { resourceNameFilter: `orders-v${version}` }
      await remove(t, 'no filter', version)
      await remove(t, 'two filters that match the same ACL', version, ofVersion, {
        ...ofVersion,
        operation: WRITE,
      })
      await remove(t, 'already deleted', version, ofVersion)
    }
    for (const [label, filter] of Object.entries(FILTERS)) {
      await remove(t, label, 3, filter)
      await awaitResources(t, filter, 0)
      await describe(t, `remaining after ${label}`, 3, {})
    }
    const many = Array.from({ length: MAX_ACLS + 1 }, (_, index) => ({
      resourceName: `many-${index}`,
    }))
    const tooMany = creationsOf([...many, { resourceName: '' }])
    const { results } = await t.requestUnrecorded(ApiKey.CreateAcls, 3, tooMany, LONG_TIMEOUT)
    const ends = { results: [results[0], results.at(-1)] }
    t.record('first and last result of an oversized request [ANY_ERROR]', {
      kind: 'response',
      body: ends,
      bytes: Buffer.alloc(0),
    })
    await describe(t, 'the oversized request created nothing', 3, {})
    await t.requestUnrecorded(
      ApiKey.CreateAcls,
      3,
      creationsOf(many.slice(0, MAX_ACLS)),
      LONG_TIMEOUT,
    )
    await t.requestUnrecorded(ApiKey.CreateAcls, 3, creationsOf(many.slice(MAX_ACLS)), LONG_TIMEOUT)
    await awaitResources(t, {}, MAX_ACLS + 1)
    await remove(
      t,
      'too many [INVALID_REQUEST]',
      3,
      { resourceTypeFilter: TOPIC },
      { hostFilter: 'none' },
    )
    await remove(
      t,
      'too many by two filters [INVALID_REQUEST]',
      3,
      { resourceNameFilter: 'many-0' },
      {},
    )
    await describe(t, 'an ACL that was not deleted', 3, { resourceNameFilter: 'many-0' })
  },
}

/** Kafka needs many seconds for 10,000 ACLs on a busy machine. */
const LONG_TIMEOUT = { timeoutMs: 120_000 }

const KINDS = [
  { resourceName: '*' },
  { resourceName: 'ord' },
  { resourceName: 'ord', resourcePatternType: PREFIXED },
  { resourceName: '*', resourcePatternType: PREFIXED, permissionType: DENY },
  { resourceType: GROUP, resourceName: 'billing', principal: 'User:*', operation: ALL },
  { resourceType: CLUSTER, resourceName: 'kafka-cluster', host: '10.0.0.1' },
  { resourceType: TRANSACTIONAL_ID, resourceName: 'tx', permissionType: DENY },
  { resourceType: DELEGATION_TOKEN, resourceName: 'token' },
  { resourceType: USER, resourceName: 'User:bob', operation: CREATE_TOKENS },
]

const UNUSUAL = [
  { principal: 'User:CN=Alice Doe,O=A:B' },
  { principal: ':' },
  { principal: 'alice:' },
  { host: '::1' },
  { host: '0:0:0:0:0:0:0:1' },
  { host: 'no host' },
  { resourceName: 'a\u0000b\nc' },
  { resourceName: ' ' },
  { resourceName: 'x'.repeat(300) },
  { resourceType: GROUP, resourceName: 'group', operation: CREATE_TOKENS },
  { resourceType: CLUSTER, resourceName: 'kafka-cluster', resourcePatternType: PREFIXED },
]

const INVALID = [
  { principal: 'alice' },
  { principal: '' },
  { host: '' },
  { resourceName: '' },
  { resourceType: CLUSTER },
  { resourceType: CLUSTER, resourceName: '' },
  { resourceType: UNKNOWN },
  { resourceType: UNKNOWN, resourceName: '', operation: UNKNOWN },
  { resourcePatternType: UNKNOWN },
  { operation: UNKNOWN, permissionType: UNKNOWN },
  { permissionType: UNKNOWN, principal: 'alice' },
]

/** Values that are valid only in filters. */
const FILTER_ONLY = [
  { resourceType: ANY },
  { resourcePatternType: ANY },
  { resourcePatternType: MATCH },
  { operation: ANY },
  { permissionType: ANY },
  { operation: ANY, resourceName: '' },
]

const FILTERS = {
  'a host': { hostFilter: '::1' },
  'a literal name': { resourceNameFilter: 'orders', patternTypeFilter: LITERAL },
  'a prefix': { resourceNameFilter: 'ord', patternTypeFilter: PREFIXED },
  'a name with any pattern type': { resourceNameFilter: 'ord' },
  'all prefixes': { patternTypeFilter: PREFIXED },
  'an unknown type': { resourceTypeFilter: UNKNOWN },
  'an unknown pattern': { patternTypeFilter: UNKNOWN },
  'an unknown operation': { operation: UNKNOWN },
  'an unknown permission': { permissionType: UNKNOWN },
  'a principal': { principalFilter: 'User:*' },
  'an empty name': { resourceNameFilter: '' },
  denials: { permissionType: DENY },
  'all ACLs that match a topic': {
    resourceTypeFilter: TOPIC,
    resourceNameFilter: 'orders-v2',
    patternTypeFilter: MATCH,
  },
  'MATCH without a name': { resourceTypeFilter: CLUSTER, patternTypeFilter: MATCH },
  everything: {},
}

function create(t: Session, label: string, version: number, ...changes: object[]) {
  return t.request(label, ApiKey.CreateAcls, version, creationsOf(changes))
}

const creationsOf = (changes: readonly object[]) => ({
  creations: changes.map((change) => ({ ...RULE, ...change })),
})

function describe(t: Session, label: string, version: number, filter: object) {
  const request = { ...EVERYTHING, ...filter }
  return t.request(label, ApiKey.DescribeAcls, version, request, { unordered: true })
}

/** Waits until the broker reports the given number of resources for a filter. */
function awaitResources(t: Session, filter: object, resources: number) {
  const until = (body: Body) => body.resources.length === resources
  return t.requestUnrecorded(ApiKey.DescribeAcls, 3, { ...EVERYTHING, ...filter }, { until })
}

function remove(t: Session, label: string, version: number, ...changes: object[]) {
  const filters = changes.map((change) => ({ ...EVERYTHING, ...change }))
  return t.request(label, ApiKey.DeleteAcls, version, { filters }, { unordered: true })
}
