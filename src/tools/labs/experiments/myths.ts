import { murmur2 } from '../../cluster-client/partitioner.ts'
import { ALL } from '../../cluster-client/produce.ts'
import { Group } from '../client/group.ts'
import { GroupConsumer } from '../client/group-consumer.ts'
import { answer, bars, claim, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import { replicaTable } from '../replica-table.ts'

const KEYS = 1000
const PARTITIONS = 4

export const myths: Lab = {
  name: 'myths',
  title: 'Common misconceptions about Kafka',
  summary:
    'The last partition of a topic receives records like any other. There is no acks=2. Even with min.insync.replicas=1, acks=all waits for all in-sync followers. By default, a follower that lacks committed records cannot become leader. And the Java consumer also sends heartbeats between polls.',
  cluster: {
    brokers: 3,
    clock: 'virtual',
    // Keeps a paused broker in the ISR for the duration of the lab.
    config: { 'replica.lag.time.max.ms': '30000', 'broker.session.timeout.ms': '30000' },
  },
  introduction: [
    'Each statement in this lab sounds plausible, and some were true in early versions of Kafka. We test them on a running cluster.',
  ],
  settings: [
    {
      name: 'unclean.leader.election.enable',
      description: 'Whether a replica that may lack committed records can become leader',
      values: ['false', 'true'],
    },
  ],
  topics: ['orders', 'ledger', 'visits'],
  links: [DOCS.replication, DOCS.eligibleLeaders, DOCS.consumerConfigs],
  steps: (stage, settings) => {
    const isUnclean = settings['unclean.leader.election.enable'] === 'true'
    const { cluster } = stage
    const group = new Group(stage, { groupId: 'slow', topics: ['orders'], protocol: 'range' })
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
          await stage.createTopic('orders', [[0, 1, 2]], { 'min.insync.replicas': 1 })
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
              'Values above 1 were removed in Kafka 0.9 (KIP-1). No setting makes the leader wait for a fixed number of replicas. The Java producer rejects acks=2 at startup.',
            ),
          ]
        },
      },
      {
        narration:
          '"With min.insync.replicas=1, acks=all waits for the leader only." The topic orders has that setting. We pause one of its followers, which stays in the ISR until its session expires (broker.session.timeout.ms: 9 seconds by default, 30 in this lab). Then we produce with acks=all and with acks=1.',
        consolePage: 'inspector?filter=client:shop+api:Produce',
        prediction: yesOrNo('Does acks=all wait for the paused follower?'),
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
            answer(hasWaited),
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
      {
        narration: `"Any follower can become leader." The topic ledger has replicas on brokers 1 and 2, and unclean.leader.election.enable=${isUnclean}. Both store record a. Broker 2 stops and misses record b. Then the leader stops, and broker 2 returns.`,
        prediction: yesOrNo('Does broker 2 become the leader?'),
        run: async () => {
          await stage.createTopic('ledger', [[1, 2]], settings)
          await stage.send('shop', 'ledger', ['a'])
          await cluster.brokers[2]!.stop()
          await stage.send('shop', 'ledger', ['b'])
          await cluster.brokers[1]!.stop()
          await cluster.brokers[2]!.start()
          const { leader } = cluster.topic('ledger').partitions()[0]!
          return [
            replicaTable(stage, 'ledger'),
            answer(leader === 2),
            claim(
              isUnclean ? 'Broker 2 leads without record b.' : 'The partition stays offline.',
              leader === (isUnclean ? 2 : -1),
            ),
            text(
              'By default, the controller chooses from the ISR, then from other replicas that are known to have all committed records (eligible leader replicas), and otherwise waits for the last leader.',
            ),
          ]
        },
      },
      {
        narration: 'Broker 1 returns with record b, which was acknowledged with acks=all.',
        prediction: yesOrNo('Can a consumer read record b?'),
        run: async () => {
          await cluster.brokers[1]!.start()
          await stage.waitForInSync('ledger')
          const values = await stage.values('reader', 'ledger')
          return [
            replicaTable(stage, 'ledger'),
            answer(values.includes('b')),
            claim(
              isUnclean
                ? 'Broker 1 truncates b: the unclean election lost it.'
                : 'The partition is available again, and nothing is lost.',
              values.join() === (isUnclean ? 'a' : 'a,b'),
            ),
          ]
        },
      },
      {
        narration:
          '"A consumer sends heartbeats only when it polls." anna, our model of the Java consumer, joins a group and polls once.',
        run: async () => {
          for (const topic of ['orders', 'visits']) await stage.waitForInSync(topic)
          await group.join('anna')
          const records = await new GroupConsumer(stage, group, 'anna').poll()
          return [claim('anna receives records.', records.length > 0)]
        },
      },
      {
        narration:
          'anna processes the records for 2 simulated minutes, without polling. Her session timeout is 45 seconds.',
        prediction: yesOrNo('Is anna still a member of her group?'),
        run: async () => {
          const after = cluster.journal.lastNumber
          await group.elapse(120_000)
          const sent = cluster.journal.entries({ clientId: 'anna', after })
          const isMember = (await cluster.group('slow').describe()).members.length === 1
          return [
            answer(isMember),
            claim(
              'The broker received only heartbeats from anna, and kept her in the group.',
              isMember && sent.every(({ api }) => api === 'Heartbeat'),
            ),
            text(
              'Since Kafka 0.10.1 (KIP-62), a background thread of the Java consumer sends the heartbeats. It leaves the group if the application does not poll within max.poll.interval.ms (default: 5 minutes). Other clients may differ.',
            ),
          ]
        },
      },
    ]
  },
}
