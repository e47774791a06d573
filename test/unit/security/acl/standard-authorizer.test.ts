import { t } from '#tap'
import { type Acl, AclIndex } from '../../../../src/metadata/acl-index.ts'
import { StandardAuthorizer } from '../../../../src/security/acl/standard-authorizer.ts'
import {
  AclOperation,
  ResourceType,
  type Subject,
  THIS_NODE,
} from '../../../../src/security/authorizer.ts'

const { READ, WRITE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS, DELETE } = AclOperation
const { TOPIC, GROUP } = ResourceType
const ALL = 2
const LITERAL = 3
const PREFIXED = 4
const DENY = 2

const alice = { principal: 'User:alice', clientAddress: '10.0.0.7' }
const bob = { principal: 'User:bob', clientAddress: '::1' }

const ORDERS: Acl = {
  id: 'id',
  resourceType: TOPIC,
  resourceName: 'orders',
  patternType: LITERAL,
  principal: 'User:alice',
  host: '*',
  operation: READ,
  permissionType: 3,
}

/** @param acls overrides of {@link ORDERS}, one per ACL */
function authorizerWith(acls: Partial<Acl>[], settings = {}) {
  const index = new AclIndex()
  for (const acl of acls) index.add({ ...ORDERS, ...acl })
  return new StandardAuthorizer({
    superUsers: new Set(['User:admin']),
    allowsWithoutAcls: false,
    acls: () => index,
    onDenial: () => {},
    onNotReady: () => {},
    ...settings,
  })
}

t.test('an ACL matches one principal or all', async (t) => {
  const authorizer = authorizerWith([{}, { resourceName: 'news', principal: 'User:*' }])
  t.ok(authorizer.isAllowed(alice, READ, TOPIC, 'orders'))
  t.notOk(authorizer.isAllowed(bob, READ, TOPIC, 'orders'))
  t.notOk(authorizer.isAllowed(alice, READ, GROUP, 'orders'))
  t.ok(authorizer.isAllowed(bob, READ, TOPIC, 'news'))
})

t.test('an ACL matches a literal name, a prefix or the wildcard', async (t) => {
  const authorizer = authorizerWith([
    { resourceName: 'pay', patternType: PREFIXED },
    { resourceName: '*', operation: WRITE },
  ])
  t.ok(authorizer.isAllowed(alice, READ, TOPIC, 'pay'))
  t.ok(authorizer.isAllowed(alice, READ, TOPIC, 'payments'))
  t.notOk(authorizer.isAllowed(alice, READ, TOPIC, 'pa'))
  t.ok(authorizer.isAllowed(alice, WRITE, TOPIC, 'anything'))
})

t.test('DENY takes precedence over ALLOW', async (t) => {
  const authorizer = authorizerWith([
    { operation: ALL },
    { resourceName: 'ord', patternType: PREFIXED, principal: 'User:*', permissionType: DENY },
  ])
  t.notOk(authorizer.isAllowed(alice, READ, TOPIC, 'orders'))
  t.ok(authorizer.isAllowed(alice, WRITE, TOPIC, 'orders'))
  t.ok(authorizer.isAllowed(alice, DESCRIBE, TOPIC, 'orders'), 'no denial implies another')
})

t.test('other operations imply DESCRIBE', async (t) => {
  const reader = authorizerWith([{ operation: DELETE }])
  t.ok(reader.isAllowed(alice, DESCRIBE, TOPIC, 'orders'))
  t.notOk(reader.isAllowed(alice, DESCRIBE_CONFIGS, TOPIC, 'orders'))
  const configurer = authorizerWith([{ operation: ALTER_CONFIGS }])
  t.ok(configurer.isAllowed(alice, DESCRIBE_CONFIGS, TOPIC, 'orders'))
  t.notOk(configurer.isAllowed(alice, DESCRIBE, TOPIC, 'orders'))
})

t.test('compares hosts in the format of Java', async (t) => {
  const principal = 'User:bob'
  const full = authorizerWith([{ principal, host: '0:0:0:0:0:0:0:1' }, { host: '10.0.0.8' }])
  t.ok(full.isAllowed(bob, READ, TOPIC, 'orders'))
  t.notOk(full.isAllowed(alice, READ, TOPIC, 'orders'))
  t.notOk(authorizerWith([{ principal, host: '::1' }]).isAllowed(bob, READ, TOPIC, 'orders'))
})

t.test(
  'a resource without ACLs is limited to super users unless configured otherwise',
  async (t) => {
    const admin = { ...bob, principal: 'User:admin' }
    const strict = authorizerWith([{ principal: 'User:*', permissionType: DENY }])
    t.ok(strict.isAllowed(admin, READ, TOPIC, 'orders'))
    t.ok(strict.isAllowed({ ...bob, principal: THIS_NODE }, READ, TOPIC, 'orders'))
    t.notOk(strict.isAllowed(bob, READ, TOPIC, 'news'))
    const open = authorizerWith([{}], { allowsWithoutAcls: true })
    t.ok(open.isAllowed(bob, READ, TOPIC, 'news'))
    t.notOk(open.isAllowed(bob, READ, TOPIC, 'orders'), 'there is a rule for another user')
  },
)

t.test('only super users are allowed before the ACLs are loaded', async (t) => {
  const refused: Subject[] = []
  const early = authorizerWith([], {
    acls: () => undefined,
    onNotReady: (subject: Subject) => refused.push(subject),
  })
  t.ok(early.isAllowed({ ...bob, principal: 'User:admin' }, READ, TOPIC, 'orders'))
  t.throws(() => early.isAllowed(alice, READ, TOPIC, 'orders'), { code: -1 })
  t.throws(() => early.authorizeByResourceType(alice, READ, TOPIC), { code: -1 })
  t.strictSame(refused, [alice, alice])
})

t.test('authorizes by resource type', async (t) => {
  const allowed = (...acls: Partial<Acl>[]) =>
    authorizerWith(acls).authorizeByResourceType(alice, READ, TOPIC)
  const denied = { permissionType: DENY }
  t.ok(allowed({}))
  t.notOk(allowed({ resourceType: GROUP }))
  t.notOk(allowed({ operation: WRITE }))
  t.notOk(allowed({}, denied))
  t.notOk(allowed({}, { ...denied, resourceName: 'o', patternType: PREFIXED }))
  t.notOk(allowed({}, { ...denied, resourceName: '*' }))
  t.ok(allowed({}, { ...denied, resourceName: 'orders2' }))
  t.ok(allowed({ patternType: PREFIXED }, denied), 'other topics match the prefix')
})

t.test('a host in CIDR notation matches the addresses of its subnet', async (t) => {
  for (const [host, subject, isAllowed] of [
    ['10.0.0.0/8', alice, true],
    ['10.0.0.7/32', alice, true],
    ['10.0.0.4/30', alice, true],
    ['10.0.0.0/30', alice, false],
    ['0.0.0.0/0', alice, true],
    ['0.0.0.0/0', bob, false],
    ['::/0', alice, false],
    ['::/127', bob, true],
    ['::/128', bob, false],
    ['10.0.0.7/x', alice, false],
  ] as const) {
    const authorizer = authorizerWith([{ host, principal: 'User:*' }])
    t.equal(authorizer.isAllowed(subject, READ, TOPIC, 'orders'), isAllowed, host)
    t.equal(authorizer.authorizeByResourceType(subject, READ, TOPIC), isAllowed, host)
  }
  const denying = authorizerWith([{}, { host: '10.0.0.0/24', permissionType: DENY }])
  t.notOk(denying.isAllowed(alice, READ, TOPIC, 'orders'))
})
