// @tools npm cargo
// @weight 2
// @timeout 1800

import { t } from '#tap'
import { commandEnvironment, copyExample } from './example.ts'
import { runWithoutTap } from './package.ts'

t.test('rust-rdkafka with samsa exec', async (t) => {
  const { code, stdout, stderr } = await runWithoutTap('samsa', ['exec', '--', 'cargo', 'test'], {
    cwd: copyExample(t, 'rust-rdkafka'),
    env: { ...(await commandEnvironment(t)), CARGO_TARGET_DIR: process.env.SAMSA_TEST_CARGO! },
    timeoutMs: 800_000,
  })
  t.equal(code, 0, 'exit code', { stdout, stderr })
  t.match(stdout, /test result: ok\. 2 passed/)
  t.notMatch(stderr, /^samsa/m, 'no warning, such as for a fault that never fired')
})
