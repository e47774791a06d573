import type { RecordView } from '../../admin/views.ts'
import { answer, claim, partitionRows, rows, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'

const PLAYERS = ['anna', 'cleo', 'eva']
const MOVES = 12

const isAscending = (records: readonly RecordView[]): boolean =>
  records.every(({ value }, at) => at === 0 || Number(value) > Number(records[at - 1]!.value))

export const order: Lab = {
  name: 'order',
  title: 'Ordering within and across partitions',
  summary:
    'Kafka guarantees record order within a partition, but not across partitions. Records that must stay in order need the same key.',
  introduction: [
    'Each partition is a separate log with its own offsets. A consumer that reads several partitions receives a mix of their records. This matters when one event must be processed before another.',
  ],
  settings: [
    { name: 'partitions', description: 'Partition count of both topics', values: ['3', '1'] },
  ],
  topics: ['by-player', 'by-game'],
  links: [DOCS.introduction],
  steps: (stage, settings) => {
    const partitions = Number(settings.partitions)
    const play = async (topic: string, keyOf: (move: number) => string): Promise<void> => {
      await stage.cluster.createTopic(topic, { partitions })
      const game = await stage.producer('game', { topic })
      for (let move = 1; move <= MOVES; move++) {
        game.add(keyOf(move), `${move}`)
        await game.flush()
      }
    }
    const read = (topic: string) => stage.read('audience', topic)
    return [
      {
        narration: `Three players take turns in a game of ${MOVES} moves, numbered from 1. Each move is a record with the player as its key, in a topic with a partition count of ${partitions}.`,
        consolePage: 'topics/by-player',
        run: async () => {
          await play('by-player', (move) => PLAYERS[move % PLAYERS.length]!)
          const records = await read('by-player')
          return [
            rows(...partitionRows('by-player', partitions, records)),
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
        narration: 'The audience, a consumer, reads the whole topic, one partition at a time.',
        consolePage: 'inspector?filter=client:audience+api:Fetch',
        prediction: yesOrNo('Does it receive the moves in order?'),
        run: async () => {
          const records = await read('by-player')
          return [
            rows({ label: 'consumed', cells: records.map(({ value }) => value!) }),
            answer(isAscending(records)),
            claim(
              `The consumer receives the moves ${partitions > 1 ? 'out of' : 'in'} order.`,
              isAscending(records) === (partitions === 1),
            ),
            text(
              'With several partitions and low traffic, the order may look correct for weeks. It breaks as soon as a consumer has a backlog.',
            ),
          ]
        },
      },
      {
        narration:
          'The moves must be ordered per game, not per player, so the game should be the key. We replay the game with that key.',
        consolePage: 'topics/by-game',
        run: async () => {
          await play('by-game', () => 'poker')
          const records = await read('by-game')
          return [
            rows(...partitionRows('by-game', partitions, records)),
            claim('The consumer receives the moves in order.', isAscending(records)),
            text(
              'With several partitions, other games map to other partitions, so several consumers can share the load. The trade-off is that only one consumer in a group can process a given game.',
            ),
          ]
        },
      },
    ]
  },
}
