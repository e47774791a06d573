import { t } from '#tap'
import { MAX_RECORDS_PER_USER_OP } from '../../../../src/controller/decision.ts'
import type { CreateTopicsRequest } from '../../../../src/protocol/schema/create-topics.ts'
import { Admin } from '../../../../src/tools/admin/admin.ts'
import type { Brokers } from '../../../../src/tools/cluster-client/brokers.ts'

t.test("topics are created in requests within the controller's limit on records", async (t) => {
  const requests: string[][] = []
  const send = async (
    _request: unknown,
    _response: unknown,
    _version: unknown,
    { topics }: CreateTopicsRequest,
  ) => {
    requests.push(topics.map(({ name }) => name))
    return { topics: [] }
  }
  const brokers = { client: { send }, waitForMetadata: async () => {} } as unknown as Brokers
  const configs = new Map([['retention.ms', '1']])
  // A topic takes one record, and one for each partition and config.
  const half = MAX_RECORDS_PER_USER_OP / 2 - 2
  await new Admin(() => brokers).createTopics([
    { name: 'oversized', configs, partitions: MAX_RECORDS_PER_USER_OP },
    { name: 'a', configs, partitions: half },
    { name: 'b', partitions: undefined, configs, replicas: Array(half).fill([0]) },
    { name: 'c', partitions: undefined, configs: new Map() },
  ])
  t.strictSame(requests, [['oversized'], ['a', 'b'], ['c']])
})
