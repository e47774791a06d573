import { RackAwareConsumer } from '../client/rack-aware-consumer.js'
import { claim, type Finding, table, text } from '../finding.js'
import type { Lab } from '../lab.js'

const TOPIC = 'films'
const CITIES = ['frankfurt', 'paris', 'madrid']
const FILM = 'x'.repeat(1000)
const FILMS = 20

export const closestReplica: Lab = {
  name: 'closest-replica',
  title: 'Fetching from the closest replica',
  summary:
    'By default, consumers fetch from the partition leader, wherever it is. With client.rack on the consumer and replica.selector.class on the brokers, they fetch from a replica in their own rack (KIP-392).',
  cluster: {
    brokers: 3,
    racks: CITIES,
    config: {
      'replica.selector.class': 'org.apache.kafka.common.replica.RackAwareReplicaSelector',
    },
  },
  steps: (stage) => {
    const { cluster } = stage
    /** The consumer's rack: one that has a follower, not the leader. */
    let city: number
    const produce = async (): Promise<void> => {
      const studio = await stage.producer('studio', { topic: TOPIC })
      for (let film = 0; film < FILMS; film++) studio.add(null, FILM)
      await studio.flush()
    }
    /** Consumes the new records and returns the bytes received from each broker. */
    const watch = async (clientId: string, consumer: RackAwareConsumer) => {
      const after = cluster.journal.lastNumber
      let films = 0
      await stage.until('all films', async () => {
        films += (await consumer.poll()).length
        return films >= FILMS || undefined
      })
      const responses = cluster.journal.entries({ api: 'Fetch', clientId, after })
      const bytes = CITIES.map((_, broker) =>
        responses.reduce((sum, each) => sum + (each.broker === broker ? each.responseBytes : 0), 0),
      )
      return { bytes, films }
    }
    const display = (bytes: readonly number[]): Finding => {
      const leader = cluster.leaderOf(TOPIC)!.nodeId
      return table(
        ['BROKER', 'RACK', 'BYTES TO THE CONSUMER'],
        CITIES.map((name, broker) => {
          const roles = [broker === leader && 'leader', broker === city && 'consumer here']
          return [broker, [name, ...roles.filter(Boolean)].join(', '), bytes[broker]!]
        }),
      )
    }
    const isMost = (bytes: readonly number[], broker: number): boolean =>
      bytes[broker]! > FILMS * FILM.length
    let near: RackAwareConsumer
    return [
      {
        narration: `Three brokers are in ${CITIES.join(', ')} (broker.rack), each with a replica of the topic ${TOPIC}. A consumer in a different city from the leader fetches ${FILMS} records.`,
        consolePage: 'inspector?filter=client:cinema+api:Fetch',
        run: async () => {
          await cluster.createTopic(TOPIC, { partitions: 1, replicas: 3 })
          await cluster.waitForInSync(TOPIC)
          const leader = cluster.leaderOf(TOPIC)!.nodeId
          city = leader === 1 ? 2 : 1
          await produce()
          const consumer = new RackAwareConsumer(await stage.client('cinema'), TOPIC, '')
          const { bytes } = await watch('cinema', consumer)
          return [
            display(bytes),
            claim('All records come from the remote leader.', isMost(bytes, leader)),
          ]
        },
      },
      {
        narration:
          'Another consumer in that city sets client.rack. Its first Fetch also goes to the leader, which returns the local replica as the preferred read replica.',
        consolePage: 'inspector?filter=client:near-cinema+api:Fetch',
        run: async () => {
          near = new RackAwareConsumer(await stage.client('near-cinema'), TOPIC, CITIES[city]!)
          const { bytes } = await watch('near-cinema', near)
          return [
            display(bytes),
            claim('The records come from the local replica.', isMost(bytes, city)),
            text(
              'Traffic between data centres costs money. The trade-off is latency: a follower learns the high watermark slightly later than the leader. Producers always write to the leader.',
            ),
          ]
        },
      },
      {
        narration: "The broker in the consumer's rack stops, and more records are produced.",
        consolePage: 'cluster',
        run: async () => {
          const leader = cluster.leaderOf(TOPIC)!.nodeId
          await cluster.brokers[city]!.stop()
          await stage.until('the broker to leave the ISR', async () => {
            const [topic] = await (await stage.client('near-cinema')).topics([TOPIC])
            return !topic!.partitions[0]!.isrNodes.includes(city) || undefined
          })
          await produce()
          const { bytes } = await watch('near-cinema', near)
          return [
            display(bytes),
            claim(
              'The consumer falls back to the leader and misses no records.',
              isMost(bytes, leader),
            ),
          ]
        },
      },
    ]
  },
}
