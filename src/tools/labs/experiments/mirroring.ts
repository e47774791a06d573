import { answer, claim, rows, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import type { Stage } from '../stage.ts'

const TOPIC = 'orders'
const COPY = 'east.orders'

export const mirroring: Lab = {
  name: 'mirroring',
  title: 'Mirroring a topic to a second cluster',
  summary:
    'A mirror consumes from one cluster and produces to another. The copy has its own offsets and can be behind the source, so a failover needs offset translation and can lose the newest records.',
  introduction: [
    "Replication stays within one cluster. To survive the loss of a whole site, Kafka's MirrorMaker copies topics to another cluster. This lab runs two clusters, east and west, and a small client that models MirrorMaker. The diagram shows east.",
  ],
  settings: [
    {
      name: 'deleted',
      description: 'Old records that east deleted before the mirror started',
      values: ['2', '0'],
    },
  ],
  topics: [TOPIC],
  links: [DOCS.datacenters],
  steps: (stage, settings) => {
    const deleted = Number(settings.deleted)
    let west: Stage
    const compare = async () => {
      const source = await stage.read('reader', TOPIC)
      const copy = await west.read('reader', COPY)
      const [inEast, inWest] = [source, copy].map((all) =>
        all.map(({ offset, value }) => `${offset}: ${value}`),
      )
      const display = rows({ label: 'east', cells: inEast! }, { label: 'west', cells: inWest! })
      return {
        display,
        shift: source[0]!.offset - copy[0]!.offset,
        lag: source.length - copy.length,
      }
    }
    return [
      {
        narration: `In east, the topic orders holds a, b and c, after ${deleted} older records were deleted. The mirror copies it to the topic ${COPY} in west.`,
        prediction: yesOrNo('Do the records have the same offsets in both clusters?'),
        run: async () => {
          west = await stage.openSecond()
          await Promise.all([stage.createTopic(TOPIC), west.createTopic(COPY)])
          if (deleted > 0) await stage.send('shop', TOPIC, Array(deleted).fill('old'))
          await stage.admin.purge(TOPIC, [0])
          await stage.send('shop', TOPIC, ['a', 'b', 'c'])
          await west.send('mirror', COPY, await stage.values('mirror', TOPIC))
          const { display, shift, lag } = await compare()
          return [
            display,
            answer(shift === 0),
            claim('west has all records, and numbers them from 0.', lag === 0 && shift === deleted),
            text("Offsets can differ, so MirrorMaker translates the groups' committed offsets."),
          ]
        },
      },
      {
        narration: 'The mirror is interrupted. shop writes d to east with acks=all.',
        prediction: yesOrNo('Is d acknowledged before west has it?'),
        run: async () => {
          const { error } = await stage.send('shop', TOPIC, ['d'])
          const { display, lag } = await compare()
          const isAhead = error === undefined && lag === 1
          return [
            display,
            answer(isAhead),
            claim('d is only in east, and would be lost with it.', isAhead),
          ]
        },
      },
    ]
  },
}
