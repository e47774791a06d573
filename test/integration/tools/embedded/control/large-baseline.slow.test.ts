import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

t.test('a seed copies no large directory, and the next reset deletes nothing', async (t) => {
  const broker = await startBroker({ directory: temporaryDirectory(t), controlPort: 0 })
  t.teardown(() => broker.close())
  const environment = { SAMSA_CONTROL_URL: broker.controlUrl! }
  const values = Array.from({ length: 270 }, () => 'x'.repeat(1_000_000))
  await runCommand('produce', ['large', ...values], environment)
  await broker.seed({ topics: { small: {} } })
  await t.rejects(
    runCommand('reset', [], environment),
    /^Cannot reset: at the last seed, the broker had more than 256 MiB/,
  )
  const response = await fetch(`${broker.controlUrl}/reset`, { method: 'POST' })
  t.equal(response.status, 409)
  t.equal(await broker.topic('large').count(), 270)
})
