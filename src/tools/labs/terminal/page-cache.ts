import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { withTemporaryDirectory } from '../../../env/disk/temporary-directory.ts'
import { answer, claim, table, text } from '../finding.ts'
import { type Lab, yesOrNo } from '../lab.ts'
import { DOCS } from '../links.ts'
import { Stage } from '../stage.ts'
import { PAGE_CACHE } from '../terminal-labs.ts'

const TOPIC = 'events'
const RECORDS = 100

/** Produces records one at a time to a broker with real files. */
const write = (parent: Stage, configs: Readonly<Record<string, string>>) =>
  withTemporaryDirectory('samsa-lab-', async (directory) => {
    const stage = await Stage.open({ directory }, parent)
    try {
      await stage.createTopic(TOPIC, [[0]], configs)
      const log = () => stage.cluster.logOf(0, TOPIC)!
      const disk = new NodeDisk()
      let file: Buffer = Buffer.alloc(0)
      let appends = 0
      for (let at = 0; at < RECORDS; at++) {
        await stage.send('shop', TOPIC, [`event-${at}`])
        const before = file
        file = disk.readFile(`${log().directory}/${'0'.repeat(20)}.log`)!
        if (file.length > before.length && before.equals(file.subarray(0, before.length))) appends++
      }
      const requests = stage.cluster.journal.entries({ api: 'Produce' })
      const totalMs = Math.round(requests.reduce((sum, each) => sum + each.durationMs!, 0))
      const synced = log().recoveryPoint
      const names = ['RECORDS', 'SYNCED TO DISK', 'FILE BYTES', 'TIME IN THE BROKER (ms)']
      return {
        appends,
        synced,
        display: table(names, [[log().logEndOffset, synced, file.length, totalMs]]),
      }
    } finally {
      await stage.close()
    }
  })

export const pageCache: Lab = {
  ...PAGE_CACHE,
  introduction: [
    'A write to a file first goes to the page cache, a part of memory that the operating system saves to disk later. Reads of recent data come from there too. The system call fsync waits until the data is on disk. Each step of this lab runs a broker in a temporary directory.',
  ],
  settings: [
    {
      name: 'flush.messages',
      description: 'Number of records after which the last step forces an fsync',
      values: ['1', '30'],
    },
  ],
  topics: [],
  links: [DOCS.persistence, DOCS.topicConfigs],
  steps: (stage, settings) => {
    const interval = Number(settings['flush.messages'])
    return [
      {
        narration: `We produce ${RECORDS} records with acks=all, and read the segment file after each acknowledgement.`,
        prediction: yesOrNo('Does the broker force each record to disk before it responds?'),
        run: async () => {
          const { appends, synced, display } = await write(stage, {})
          return [
            display,
            answer(synced === RECORDS),
            claim('The writes are sequential: each only extends the file.', appends === RECORDS),
            claim('The broker has synced none of these readable records.', synced === 0),
          ]
        },
      },
      {
        narration: `We repeat this with flush.messages=${interval}.`,
        run: async () => {
          const { synced, display } = await write(stage, settings)
          return [
            display,
            claim(
              'The broker now syncs at that interval.',
              synced === RECORDS - (RECORDS % interval),
            ),
            text(
              'The cost depends on the disk. It is close to zero if the temporary directory is in memory.',
            ),
          ]
        },
      },
    ]
  },
}
