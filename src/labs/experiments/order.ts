import type { RecordView } from '../../observe/views.js'
import { claim, partitionRows, rows, text } from '../finding.js'
import type { Lab } from '../lab.js'

const PLAYERS = ['anna', 'cleo', 'eva']
const MOVES = 12

const isAscending = (records: readonly RecordView[]): boolean =>
  records.every(({ value }, at) => at === 0 || Number(value) > Number(records[at - 1]!.value))

export const order: Lab = {
  name: 'order',
  title: 'Ordering within and across partitions',
  summary:
    'Kafka guarantees record order within a partition, but not across partitions. Records that must stay in order need the same key.',
  steps: (stage) => {
    const play = async (topic: string, keyOf: (move: number) => string): Promise<void> => {
      await stage.cluster.createTopic(topic, { partitions: 3 })
      const game = await stage.producer('game', { topic })
      for (let move = 1; move <= MOVES; move++) {
        game.add(keyOf(move), `${move}`)
        await game.flush()
      }
    }
    const read = (topic: string) => stage.read('audience', topic)
    return [
      {
        narration: `Three players take turns in a game of ${MOVES} moves, numbered from 1. Each move is a record with the player as its key, in a topic with 3 partitions.`,
        consolePage: 'topics/by-player',
        run: async () => {
          await play('by-player', (move) => PLAYERS[move % PLAYERS.length]!)
          const records = await read('by-player')
          return [
            rows(...partitionRows('by-player', 3, records)),
            claim(
              'Within each partition, the moves are in the order they were produced.',
              [0, 1, 2].every((partition) =>
                isAscending(records.filter((record) => record.partition === partition)),
              ),
            ),
          ]
        },
      },
      {
        narration:
          'The audience, a consumer, reads all three partitions. It receives the available records of one partition, then those of the next.',
        consolePage: 'inspector?filter=client:audience+api:Fetch',
        run: async () => {
          const records = await read('by-player')
          return [
            rows({ label: 'consumed', cells: records.map(({ value }) => value!) }),
            claim('The consumer receives the moves out of order.', !isAscending(records)),
            text(
              'While traffic is low, the order may look correct for weeks. It breaks as soon as a consumer has a backlog.',
            ),
          ]
        },
      },
      {
        narration:
          'The moves must be ordered per game, not per player, so the game should be the key. We replay the game with that key.',
        consolePage: 'topics/by-game',
        run: async () => {
          await play('by-game', () => 'game-1')
          const records = await read('by-game')
          return [
            rows(...partitionRows('by-game', 3, records)),
            claim('The consumer receives the moves in order.', isAscending(records)),
            text(
              'Other games map to other partitions, so several consumers can share the load. The trade-off is that only one consumer in a group can process a given game.',
            ),
          ]
        },
      },
    ]
  },
}
