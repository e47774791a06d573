import { t } from '#tap'
import { type Seed, startBroker } from '../../../../../src/index.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { warningLog } from '../../../../support/warning-log.ts'

const subject = (type: string) => ({ versions: [{ schema: { type } }] })

t.test('a restart adds new subjects, and reports the edits that it cannot apply', async (t) => {
  const directory = temporaryDirectory(t)
  const start = async (seed: Seed) => {
    const { logger, warnings } = warningLog()
    await using broker = await startBroker({ directory, seed, logger, schemaRegistry: true })
    const subjects = await (await fetch(`${broker.schemaRegistry!.url}/subjects`)).json()
    return { warnings, subjects }
  }
  await start({ schemas: { a: subject('int') } })
  t.strictSame(
    await start({
      schemas: {
        a: { ...subject('int'), compatibility: 'BACKWARD' },
        empty: {},
        b: subject('int'),
      },
    }),
    { warnings: [], subjects: ['a', 'b'] },
  )
  assertMatch(t, await start({ schemas: { a: subject('unknown') } }), {
    warnings: [/schemas.a: the changed schema was not registered. Correct the problem/],
  })
  const topics = { t: { valueSchema: 'a', records: [{ value: true }] } }
  await t.rejects(
    start({ schemas: { a: subject('boolean') }, topics }),
    /records\[0\].value.*; schemas.a: the changed schema was not registered. Make it compatible/,
  )
})
