// @tools kafka

import { t } from '#tap'
import { missingForApacheKafka } from '../support/apache-kafka/apache-kafka.ts'
import { kafkaAt } from '../support/client/kafka-fixture.ts'
import { registerConcurrently } from '../support/schema-registry/many-writers.ts'
import { fields, registryOn } from '../support/schema-registry/started-registry.ts'
import { withApacheKafka } from './support/brokers.ts'

const missing = missingForApacheKafka()

t.test(
  'concurrent registries do not conflict when Apache Kafka hosts their topic',
  { skip: missing && `needs ${missing}` },
  (t) =>
    withApacheKafka({}, async (bootstrap) => {
      const operations = await Promise.all([1, 2].map(() => kafkaAt(t, bootstrap)))
      const registries = operations.map(({ brokers }) => registryOn(() => brokers))
      t.strictSame(await registerConcurrently(registries, 100), [])
      const [one, other] = registries
      await one!.deleteSubject('left-1')
      await t.rejects(other!.versions('left-1'), { name: 'RegistryError', errorCode: 40401 })
      t.match(await other!.register('left-1', { schema: fields('new') }), { id: 101 })
    }),
)
