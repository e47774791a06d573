import { t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { systemClocks } from '../../../../src/env/time/clock.ts'
import { ErrorCode, KafkaError } from '../../../../src/protocol/errors.ts'
import { FetchRequest } from '../../../../src/protocol/schema/fetch.ts'
import { ProduceRequest } from '../../../../src/protocol/schema/produce.ts'
import { Admin } from '../../../../src/tools/admin/admin.ts'
import { SchemasLog } from '../../../../src/tools/schema-registry/schemas-log.ts'
import { modeRecord } from '../../../../src/tools/schema-registry/state/records.ts'
import { registerConcurrently } from '../../../support/schema-registry/many-writers.ts'
import {
  fields,
  registryOn,
  startRegistry,
} from '../../../support/schema-registry/started-registry.ts'
import { until } from '../../../support/until.ts'

t.test('concurrent registries assign one id per schema and versions without gaps', async (t) => {
  const { registry, parts } = await startRegistry(t)
  const another = registryOn(() => parts.running)
  t.strictSame(await registerConcurrently([registry, another], 60), [])
})

t.test('the state is reset when the topic is emptied or recreated', async (t) => {
  const { registry, parts } = await startRegistry(t)
  const another = registryOn(() => parts.running)
  const admin = new Admin(() => parts.running)
  await registry.register('orders', { schema: fields('a') })
  await another.register('orders', { schema: fields('a', 'b?') })
  await admin.setTopicConfigs('_schemas', new Map([['cleanup.policy', 'delete']]))
  await admin.purge('_schemas', [0])
  t.strictSame(await registry.subjects(), [])
  t.match(await another.register('orders', { schema: fields('c') }), { id: 1, version: 1 })
  t.match(await registry.register('orders', { schema: fields('c', 'd?') }), { id: 2, version: 2 })

  await admin.deleteTopics(['_schemas'])
  t.strictSame(await another.subjects(), [])
  t.match(await registry.register('orders', { schema: fields('e') }), { id: 1, version: 1 })
  t.match(await another.schemaById(1), { schema: fields('e') })
})

t.test('the first schema is registered even if the leader learns of the topic late', async (t) => {
  for (let failures = 1; failures <= 6; failures++) {
    const { parts } = await startRegistry(t)
    const { running } = parts
    let requests = 0
    const send: typeof running.client.send = async (request, ...rest) => {
      if (requests++ >= failures) return running.client.send(request, ...rest)
      const isById = [FetchRequest, ProduceRequest].some((each) => Object.is(each, request))
      throw new KafkaError(
        isById ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
      )
    }
    const registry = registryOn(() =>
      Object.create(running, { leader: { value: () => ({ send }) } }),
    )
    t.match(await registry.register('orders', { schema: fields('a') }), { id: 1, version: 1 })
  }
})

t.test(
  'a stale decision is recomputed in case the leader has expired the producer state',
  async (t) => {
    const settings = ['producer.id.expiration.ms', 'producer.id.expiration.check.interval.ms']
    const config = Object.fromEntries(settings.map((name) => [name, '1']))
    const { parts } = await startRegistry(t, { config })
    let passedMs = 0
    const logical = { ...systemClocks.logical, now: () => Date.now() + passedMs }
    const clocks = { ...systemClocks, logical }
    const [first, second] = [1, 2].map(
      () => new SchemasLog(() => parts.running, clocks, silentLogger),
    )
    t.ok(await first!.append(await first!.prepare(), [modeRecord('a', 'READONLY')]))
    const known = await second!.prepare()
    t.ok(await first!.append(await first!.prepare(), [modeRecord('a', 'READWRITE')]))
    await until(() => parts.running.log('_schemas', 0)!.activeProducers().length === 0)
    passedMs = 2 * 60 * 1000
    t.notOk(await second!.append(known, [modeRecord('a', 'IMPORT')]))
    t.ok(await second!.append(await second!.prepare(), [modeRecord('a', 'IMPORT')]))
  },
)
