import { t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { systemClocks } from '../../../../src/env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.ts'
import { SchemaRegistry } from '../../../../src/tools/schema-registry/registry.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import {
  fields,
  plainFormat,
  registryOn,
  startRegistry,
} from '../../../support/schema-registry/started-registry.ts'

const registryError = (errorCode: number, message = /./) => ({
  name: 'RegistryError',
  errorCode,
  message,
})

t.test('nothing is created until the first schema', async (t) => {
  const { registry, parts } = await startRegistry(t)
  t.strictSame(await registry.subjects(), [])
  t.strictSame(await registry.contexts(), ['.'])
  t.equal(await registry.mode(), 'READWRITE')
  t.strictSame(await registry.config(), { compatibilityLevel: 'BACKWARD' })
  t.notOk(parts.running.services.metadata.topicsByName.has('_schemas'))

  const schema = await registry.register('orders', { schema: fields('id') })
  t.match(schema, { id: 1, version: 1, subject: 'orders', schemaType: 'AVRO', deleted: false })
  const topic = parts.running.services.metadata.topicsByName.get('_schemas')!
  t.equal(topic.partitions.size, 1)
})

t.test('a schema has one id in all subjects of a context, and versions without gaps', async (t) => {
  const { registry } = await startRegistry(t)
  const a = { schema: fields('a') }
  const b = { schema: fields('a', 'b?') }
  t.match(await registry.register('one', a), { id: 1, version: 1 })
  t.match(await registry.register('one', a), { id: 1, version: 1 })
  t.match(await registry.register('one', b), { id: 2, version: 2 })
  t.match(await registry.register('two', b), { id: 2, version: 1 })
  t.match(await registry.register(':.other:one', b), { id: 1, version: 1, subject: ':.other:one' })
  t.strictSame(await registry.subjectsOfId(2), ['one', 'two'])
  t.strictSame(await registry.versionsOfId(2), [
    { subject: 'one', version: 2 },
    { subject: 'two', version: 1 },
  ])
  const { guid } = await registry.schemaById(2)
  t.strictSame(await registry.idsOfGuid(guid), [
    { context: '.', id: 2 },
    { context: '.other', id: 1 },
  ])
  t.equal((await registry.schemaByGuid(guid)).schema, b.schema)
  t.equal((await registry.schemaById(1, { subject: ':.other:' })).schema, b.schema)
  t.equal(await registry.maxId(), 2)
  t.strictSame(await registry.subjects(), [':.other:one', 'one', 'two'])
  t.strictSame(await registry.subjects({ subjectPrefix: '' }), ['one', 'two'])
  t.strictSame(await registry.subjects({ subjectPrefix: ':*:o' }), [':.other:one', 'one'])
  t.strictSame(await registry.contexts(), ['.', '.other'])
  await t.rejects(registry.schemaById(3), registryError(40403))
})

t.test('an incompatible schema is rejected with the reasons', async (t) => {
  const { registry } = await startRegistry(t)
  await registry.register('orders', { schema: fields('a') })
  const wrong = { schema: fields('a', 'b') }
  await t.rejects(
    registry.register('orders', wrong),
    registryError(409, /field 'b' of the new schema/),
  )
  const verdict = await registry.compatibility('orders', 'latest', wrong)
  t.notOk(verdict.isCompatible)
  assertMatch(t, verdict.messages, [
    /^\{errorType:'READER_FIELD_/,
    '{oldSchemaVersion: 1}',
    /oldSchema: '/,
    "{compatibility: 'BACKWARD'}",
  ])
  await registry.updateConfig('orders', { compatibilityLevel: 'FORWARD' })
  t.match(await registry.register('orders', wrong), { version: 2 })
  t.strictSame(await registry.config('orders'), { compatibilityLevel: 'FORWARD' })
  await t.rejects(registry.config('others'), registryError(40408))
})

t.test('versions are soft-deleted first, and their ids are never reused', async (t) => {
  const { registry, parts } = await startRegistry(t)
  for (const names of [['a'], ['a', 'b?'], ['a', 'c?']]) {
    await registry.register('orders', { schema: fields(...names) })
  }
  await t.rejects(registry.deleteVersion('orders', 3, { permanent: true }), registryError(40407))
  t.equal(await registry.deleteVersion('orders', 'latest'), 3)
  await t.rejects(registry.deleteVersion('orders', 3), registryError(40406))
  await t.rejects(registry.version('orders', 3), registryError(40402))
  t.match(await registry.version('orders', '3', { deleted: true }), { id: 3, deleted: true })
  t.match(await registry.schemaById(3), { schema: fields('a', 'c?') })
  t.equal(await registry.deleteVersion('orders', 3, { permanent: true }), 3)
  await t.rejects(registry.schemaById(3), registryError(40403))
  t.strictSame(await registry.deleteSubject('orders'), [1, 2])
  await t.rejects(registry.deleteSubject('orders'), registryError(40404))
  await t.rejects(registry.versions('orders'), registryError(40401))
  t.strictSame(await registry.deleteSubject('orders', { permanent: true }), [1, 2])
  t.strictSame(await registry.subjects({ deleted: true }), [])
  await t.rejects(registry.deleteSubject('orders'), registryError(40401))

  const another = registryOn(() => parts.running)
  t.match(await another.register('orders', { schema: fields('a') }), { id: 4, version: 1 })
  t.match(await registry.schemaById(4), { version: 1 })
})

t.test('referenced schemas cannot be deleted', async (t) => {
  const { registry } = await startRegistry(t)
  await registry.register('address', { schema: fields('city') })
  const references = [{ name: 'Address', subject: 'address', version: -1 }]
  const order = await registry.register('orders', { schema: fields('address'), references })
  t.strictSame(order.references, [{ name: 'Address', subject: 'address', version: 1 }])
  t.strictSame(await registry.referencedBy('address', 1), [order.id])
  t.strictSame(await registry.source(order), {
    schema: fields('address'),
    references: [{ name: 'Address', schema: fields('city') }],
  })
  await t.rejects(registry.deleteSubject('address'), registryError(42206))
  await t.rejects(registry.deleteVersion('address', 1), registryError(42206))
  const missing = [{ name: 'Address', subject: 'unknown', version: 1 }]
  await t.rejects(
    registry.register('x', { schema: '{}', references: missing }),
    registryError(42201, /^Invalid schema: /),
  )
})

t.test('modes restrict writes', async (t) => {
  const { registry } = await startRegistry(t)
  const schema = fields('a')
  await t.rejects(registry.register('orders', { schema, id: 7 }), registryError(42205))
  await registry.setMode('orders', 'IMPORT')
  await t.rejects(registry.register('orders', { schema }), registryError(42205))
  t.match(await registry.register('orders', { schema, id: 7, version: 3 }), { id: 7, version: 3 })
  await t.rejects(registry.register('orders', { schema: fields('b'), id: 7 }), registryError(42205))
  await t.rejects(registry.setMode(undefined, 'IMPORT'), registryError(42205))
  t.equal(await registry.deleteMode('orders'), 'IMPORT')
  t.match(await registry.register('orders', { schema: fields('a', 'b?') }), { id: 8, version: 4 })
  await registry.setMode(undefined, 'READONLY')
  await t.rejects(registry.register('orders', { schema: fields('a', 'c?') }), registryError(42205))
  t.match(await registry.register('orders', { schema }), { id: 7, version: 3 })
  await t.rejects(registry.deleteSubject('orders'), registryError(42205))
  await t.rejects(registry.mode('orders'), registryError(40409))
  t.equal(await registry.mode('orders', { defaultToGlobal: true }), 'READONLY')
  await t.rejects(registry.setMode('orders', 'SOME'), registryError(42204))
})

t.test('metadata and rules are stored, merged with the config and inherited', async (t) => {
  const { registry } = await startRegistry(t)
  const rule = { name: 'check', type: 'CEL', expr: 'true' }
  await registry.updateConfig('orders', {
    defaultMetadata: { properties: { owner: 'unknown', team: 'a' } },
    overrideRuleSet: { domainRules: [{ ...rule, name: 'always' }] },
  })
  const first = await registry.register('orders', {
    schema: fields('a'),
    metadata: { properties: { owner: 'me' } },
    ruleSet: { domainRules: [rule] },
  })
  t.strictSame(first.metadata, { properties: { owner: 'me', team: 'a' } })
  const complete = { kind: 'TRANSFORM', mode: 'WRITEREAD', disabled: false }
  t.strictSame(first.ruleSet, {
    domainRules: [
      { ...rule, ...complete },
      { ...rule, ...complete, name: 'always' },
    ],
  })
  const next = { schema: fields('a', 'b?'), metadata: null, ruleSet: null }
  assertMatch(t, await registry.register('orders', next), { version: 2, metadata: first.metadata })
  t.match(await registry.lookUp('orders', { schema: fields('a') }), { version: 1 })
  t.match(await registry.latestWithMetadata('orders', { owner: 'me' }), { version: 2 })
  await t.rejects(registry.latestWithMetadata('orders', { owner: 'you' }), registryError(40403))
  const twice = { domainRules: [rule, rule] }
  await t.rejects(
    registry.register('orders', { schema: '{}', ruleSet: twice }),
    registryError(42210),
  )
})

t.test('without a leader, reads use cached state and only the first one waits', async (t) => {
  const { parts } = await startRegistry(t)
  let hasLeader = true
  let lookups = 0
  const brokers = () => {
    lookups++
    if (hasLeader) return parts.running
    throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE)
  }
  let passedMs = 0
  const pacing = { ...systemClocks.pacing, monotonicMs: () => (passedMs += 1000) }
  const clocks = { ...systemClocks, pacing }
  const options = { brokers, clocks, logger: silentLogger, executor: plainFormat }
  const registry = new SchemaRegistry(options)
  await registry.register('orders', { schema: fields('a') })
  hasLeader = false
  const attempts: number[] = []
  for (const _ of ['first', 'second']) {
    lookups = 0
    t.match(await registry.schemaById(1), { subject: 'orders' })
    attempts.push(lookups)
  }
  t.ok(attempts[0]! > 5)
  t.equal(attempts[1], 1)
  await t.rejects(registry.register('orders', { schema: fields('a', 'c?') }), registryError(50004))
  hasLeader = true
  t.match(await registry.register('orders', { schema: fields('a', 'b?') }), { id: 2, version: 2 })
})
