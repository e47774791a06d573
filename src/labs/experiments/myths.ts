import { murmur2 } from '../../client/partitioner.js'
import { ALL } from '../../client/produce.js'
import { bars, claim, table, text } from '../finding.js'
import type { Lab } from '../lab.js'

const KEYS = 1000
const PARTITIONS = 4

export const myths: Lab = {
  name: 'myths',
  title: 'Common misconceptions about Kafka',
  summary:
    'The last partition of a topic receives records like any other. There is no acks=2. And even with min.insync.replicas=1, acks=all waits for all in-sync followers.',
  cluster: {
    brokers: 3,
    // Keeps a paused broker in the ISR for the duration of the lab.
    config: { 'replica.lag.time.max.ms': '30000', 'broker.session.timeout.ms': '30000' },
  },
  steps: (stage) => {
    const { cluster } = stage
    return [
      {
        narration: `"The partition of a key is murmur2(key) % (n-1)." We produce ${KEYS} records with different keys to a topic with ${PARTITIONS} partitions. If that were true, the last partition would stay empty.`,
        consolePage: 'topics/visits',
        run: async () => {
          await cluster.createTopic('visits', { partitions: PARTITIONS })
          const site = await stage.producer('site', { topic: 'visits' })
          const keys = Array.from({ length: KEYS }, (_, at) => `visitor-${at}`)
          for (const key of keys) site.add(key, 'hello')
          await site.flush()
          const records = await stage.read('reader', 'visits')
          const counts = Array.from({ length: PARTITIONS }, (_, partition) => ({
            label: `visits-${partition}`,
            value: records.filter((record) => record.partition === partition).length,
          }))
          const share = KEYS / PARTITIONS
          return [
            bars(...counts),
            claim(
              'All partitions receive about the same number of records, including the last.',
              counts.every(({ value }) => value > share * 0.8 && value < share * 1.2),
            ),
            claim(
              'Each record is in partition (murmur2(key) & 0x7fffffff) % n.',
              records.every(({ keyBytes, partition }) => {
                return (murmur2(keyBytes!) & 0x7fffffff) % PARTITIONS === partition
              }),
            ),
          ]
        },
      },
      {
        narration: '"acks=2 waits for two replicas." We try it.',
        consolePage: 'inspector?filter=api:Produce+error:*',
        run: async () => {
          await cluster.createTopic('orders', {
            partitions: 1,
            replicas: 3,
            configs: { 'min.insync.replicas': 1 },
          })
          await cluster.waitForInSync('orders')
          const responses = []
          for (const acks of [1, 2, 3]) {
            const shop = await stage.producer('shop', { topic: 'orders', acks })
            shop.add(null, `with acks=${acks}`)
            const [sent] = await shop.flush()
            responses.push([acks, sent!.error ?? 'stored'])
          }
          return [
            table(['ACKS', 'RESPONSE'], responses),
            claim(
              'The broker rejects it: acks must be 0, 1 or all.',
              responses.slice(1).every(([, response]) => response === 'INVALID_REQUIRED_ACKS'),
            ),
            text(
              "Values above 1 were removed in Kafka 0.9 (KIP-1). The topic's min.insync.replicas sets the required number of replicas instead. The Java producer rejects acks=2 at startup.",
            ),
          ]
        },
      },
      {
        narration:
          '"With min.insync.replicas=1, acks=all waits for the leader only." The topic orders has that setting. We pause one of its followers, which stays in the ISR for 30 seconds (replica.lag.time.max.ms). Then we produce with acks=all and with acks=1.',
        consolePage: 'inspector?filter=client:shop+api:Produce',
        run: async () => {
          const topic = cluster.topic('orders')
          const end = () => topic.partitions()[0]!.logEndOffset
          const leader = cluster.leaderOf('orders')!
          const patient = await stage.producer('shop', { topic: 'orders', acks: ALL })
          const hasty = await stage.producer('hasty-shop', { topic: 'orders', acks: 1 })
          const frozen = cluster.brokers.findLast(({ nodeId }) => nodeId !== leader.nodeId)!
          frozen.pause()
          const before = end()
          patient.add(null, 'with acks=all')
          let hasResponse = false
          const response = patient.flush().then(([sent]) => {
            hasResponse = true
            return sent!
          })
          await stage.until('the leader to append the record', () => end() > before || undefined)
          hasty.add(null, 'with acks=1')
          const [hastyResponse] = await hasty.flush()
          const hasWaited = !hasResponse
          frozen.resume()
          const { error } = await response
          return [
            table(
              ['ACKS', 'FOLLOWER PAUSED', 'FOLLOWER RESUMED'],
              [
                ['all', hasWaited ? 'no response' : 'stored', error ?? 'stored'],
                ['1', hastyResponse!.error ?? 'stored', ''],
              ],
            ),
            claim(
              'acks=all waits for the follower even though the leader has the record. acks=1 does not.',
              hasWaited && error === undefined && hastyResponse!.error === undefined,
            ),
            text(
              'acks=all waits for every in-sync replica, regardless of min.insync.replicas. That setting is the minimum ISR size: with 1, the leader alone is enough once the followers have left the ISR.',
            ),
          ]
        },
      },
    ]
  },
}
