import { t } from '#tap'
import { bindingsOf, filtersOf } from '../../../../../src/tools/embedded/options/acl-rule.ts'

const READ_ORDERS = {
  principal: 'User:alice',
  host: '*',
  operation: 'READ',
  permissionType: 'ALLOW',
  resourceType: 'TOPIC',
  resourceName: 'orders',
  patternType: 'LITERAL',
} as const

t.test('a rule expands to several ACL bindings', async (t) => {
  t.strictSame(bindingsOf({ user: 'alice', allow: 'read', topic: 'orders' }), [READ_ORDERS])
  t.strictSame(bindingsOf({ user: 'alice', allow: 'READ', topic: 'orders' }), [READ_ORDERS])
  t.strictSame(bindingsOf(READ_ORDERS), [READ_ORDERS])

  const consumer = { user: 'alice', allow: 'read', topic: 'orders', group: 'billing' } as const
  t.strictSame(bindingsOf(consumer), [
    READ_ORDERS,
    { ...READ_ORDERS, resourceType: 'GROUP', resourceName: 'billing' },
  ])
  const denied = { user: '*', deny: 'write', topic: { prefix: 'a*' }, host: '10.0.0.1' } as const
  t.strictSame(bindingsOf(denied), [
    {
      principal: 'User:*',
      host: '10.0.0.1',
      operation: 'WRITE',
      permissionType: 'DENY',
      resourceType: 'TOPIC',
      resourceName: 'a*',
      patternType: 'PREFIXED',
    },
  ])
})

t.test(
  'a rule without a resource covers every resource type that supports the operation',
  async (t) => {
    const resources = (operation: 'all' | 'read' | 'idempotentWrite') =>
      bindingsOf({ user: 'alice', allow: operation }).map(
        ({ resourceType, resourceName }) => `${resourceType} ${resourceName}`,
      )
    t.strictSame(resources('all'), [
      'TOPIC *',
      'GROUP *',
      'TRANSACTIONAL_ID *',
      'CLUSTER kafka-cluster',
    ])
    t.strictSame(resources('read'), ['TOPIC *', 'GROUP *'])
    t.strictSame(resources('idempotentWrite'), ['CLUSTER kafka-cluster'])
  },
)

t.test('a filter constrains only the fields that it names', async (t) => {
  t.strictSame(filtersOf({}), [{}])
  t.throws(() => filtersOf({ user: 'User:alice' }), {
    message: /user must not have the User: prefix; use alice/,
  })
  t.strictSame(filtersOf({ user: 'alice' }), [{ principal: 'User:alice' }])
  t.strictSame(filtersOf({ topic: 'orders', group: 'billing', allow: ['read'] }), [
    {
      resourceType: 'TOPIC',
      resourceName: 'orders',
      patternType: 'LITERAL',
      operation: 'READ',
      permissionType: 'ALLOW',
    },
    {
      resourceType: 'GROUP',
      resourceName: 'billing',
      patternType: 'LITERAL',
      operation: 'READ',
      permissionType: 'ALLOW',
    },
  ])
  t.strictSame(filtersOf({ resourceType: 'TOPIC' }), [{ resourceType: 'TOPIC' }])
})

t.test('reports why a rule is invalid', async (t) => {
  const wrong: [object, string][] = [
    [{ allow: 'read', topic: 'a' }, 'user is required'],
    [{ user: 'alice', topic: 'a' }, 'allow or deny is required'],
    [
      { user: 'alice', allow: 'fly' },
      'unknown operation fly. Valid operations: all, read, write, create, delete',
    ],
    [{ user: 'alice', allow: 'write', group: 'g' }, 'WRITE is not a valid operation on a group'],
    [{ user: 'User:alice', allow: 'read' }, 'user must not have the User: prefix; use alice'],
    [
      { user: 'alice', allow: 'read', topic: 'shop-*' },
      "to match all topics that start with shop-, use { prefix: 'shop-' }",
    ],
    [
      { user: 'alice', permit: 'read' },
      'unknown field permit. Valid fields: user, allow, deny, topic',
    ],
  ]
  for (const [rule, message] of wrong) {
    t.throws(() => bindingsOf(rule as never), {
      name: 'TypeError',
      message: new RegExp(`^Invalid ACL .*: ${message}`),
    })
  }
})
