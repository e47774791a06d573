import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'

t.test("generates the produce form's examples in one worker thread", async (t) => {
  const schema = { type: 'enum', name: 'Method', symbols: ['CARD'] }
  const schemas = { method: { versions: [{ schema }] } }
  const broker = await startBroker({ controlPort: 0, seed: { schemas } })
  t.teardown(() => broker.close())
  let workers = 0
  process.on('worker', () => workers++)
  const example = async () =>
    (await fetch(`${broker.controlUrl}/console/api/schemas/method/latest/example`)).json()
  const examples = await Promise.all([example(), example()])
  t.strictSame(examples, [{ json: '"CARD"' }, { json: '"CARD"' }])
  t.equal(workers, 1)
})
