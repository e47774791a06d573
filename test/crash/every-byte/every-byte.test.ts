import t from 'tap'
import { crashAt, tell } from './cuts.js'
import { truncating } from './log-stories.js'
import { stories } from './stories.js'

/** The soak goes through all of them. */
const ONE_OF = 41
/** Of those that have many more points than others. */
const ONE_OF_MANY: Readonly<Record<string, number>> = { 'metadata append and snapshot': 401 }

for (const story of stories) {
  const oneOf = ONE_OF_MANY[story.name] ?? ONE_OF
  t.test(`a crash at one in ${oneOf} points: ${story.name}`, async (t) => {
    const { crashes, failures } = await story.crash(oneOf)
    t.strictSame(failures, [])
    t.ok(crashes > 25, `${crashes} crashes`)
  })
}

t.test('truncated records do not reappear after their replacement', async (t) => {
  const told = await tell(truncating)
  const cutOff = told.changes.findIndex(({ kind }) => kind === 'truncate')
  const written = told.changes.findIndex(({ kind }, i) => i > cutOff && kind === 'write')
  for (const fate of ['kept', 'lengths kept short', 'names lost', '0', '1', '2']) {
    for (let changes = cutOff - 5; changes <= written + 5; changes++) {
      await t.resolves(crashAt(told, { changes, torn: undefined, fate }), `${fate}, ${changes}`)
    }
    // The first batch of the old end is overwritten in part, and the second one is whole.
    for (const torn of [1, 16, 32, 61]) {
      await t.resolves(crashAt(told, { changes: written, torn, fate }), `${fate}, ${torn} bytes`)
    }
  }
})
