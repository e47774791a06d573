import { t } from '#tap'
import { crashAt, recordScenario } from './crash-points.ts'
import { truncating } from './log-scenarios.ts'
import { scenarios } from './scenarios.ts'

/** Tests one in this many crash points. The soak run tests all of them. */
const STRIDE = 41
/** Larger strides for scenarios with many crash points. */
const STRIDE_OVERRIDES: Readonly<Record<string, number>> = { 'metadata append and snapshot': 401 }

for (const scenario of scenarios) {
  const stride = STRIDE_OVERRIDES[scenario.name] ?? STRIDE
  t.test(`a crash at one in ${stride} points: ${scenario.name}`, async (t) => {
    const { crashes, failures } = await scenario.crash(stride)
    t.strictSame(failures, [])
    t.ok(crashes > 25, `${crashes} crashes`)
  })
}

t.test('truncated records do not reappear after their replacement', async (t) => {
  const recording = await recordScenario(truncating)
  const truncated = recording.changes.findIndex(({ kind }) => kind === 'truncate')
  const written = recording.changes.findIndex(({ kind }, i) => i > truncated && kind === 'write')
  for (const model of ['kept', 'truncations lost', 'directory entries lost', '0', '1', '2']) {
    for (let changes = truncated - 5; changes <= written + 5; changes++) {
      await t.resolves(
        crashAt(recording, { changes, tornBytes: undefined, model }),
        `${model}, ${changes}`,
      )
    }
    // The first truncated batch is partly overwritten, while the second is still intact.
    for (const tornBytes of [1, 16, 32, 61]) {
      await t.resolves(
        crashAt(recording, { changes: written, tornBytes, model }),
        `${model}, ${tornBytes} bytes`,
      )
    }
  }
})
