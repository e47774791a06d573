import { t } from '#tap'
import { describeClientQuotas } from '../../../../src/broker/api/describe-client-quotas.ts'
import { denyingAuthorizer, sendRequest, servicesOf, stateOf } from '../admin-fixtures.ts'

const user = { entityType: 'user', entityName: 'User1' }
const clientId = { entityType: 'client-id', entityName: 'Client1' }

const quota = (entity: (typeof user)[], key: string) => ({
  type: 'ClientQuotaRecord' as const,
  version: 0,
  data: { entity, key, value: 1, remove: false },
})

t.test("quotas are returned in Apache Kafka's order, regardless of insertion order", async (t) => {
  const keys = ['producer_byte_rate', 'consumer_byte_rate', 'request_percentage']
  const records = [[user, clientId], [user]].flatMap((entity) =>
    keys.map((key) => quota(entity, key)),
  )
  const services = servicesOf({
    state: stateOf(...records),
    authorizer: denyingAuthorizer(() => false),
  })
  const { entries } = await sendRequest(describeClientQuotas(services), 1, {
    components: [],
    strict: false,
  })
  const values = ['consumer_byte_rate', 'request_percentage', 'producer_byte_rate'].map((key) => ({
    key,
    value: 1,
  }))
  t.strictSame(entries, [
    { entity: [user], values },
    { entity: [clientId, user], values },
  ])
})
