// @tools npm jdk maven
// @weight 2
// @timeout 1800

import { cpSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { released } from '../release/built.ts'
import { copyExample, SAMSA_BEHAVIOURS, surefireReports, tryExample } from './example.ts'
import { mustRun } from './package.ts'

const INSTALLING_MS = 600_000

t.test('@EmbeddedKafka tests run on samsa after npm run kit', async (t) => {
  // The script reuses the executable that the other parts share.
  await released('executable')
  await mustRun(process.execPath, ['scripts/kit.mjs', 'java'], { timeoutMs: INSTALLING_MS })
  const folder = copyExample(t, 'spring-embedded-kafka')
  cpSync('kits/spring/tests', join(folder, 'src/test/java/samsa/spring'), { recursive: true })
  const runner = 'src/test/java/samsa/Behaviours.java'
  cpSync(join('kits/java', runner), join(folder, runner))
  for (const [name, profile] of [
    ['spring-kafka 4', []],
    ['spring-kafka 3.3', ['-P', 'boot3']],
  ] as const) {
    await t.test(name, async (t) => {
      rmSync(join(folder, 'target'), { recursive: true, force: true })
      // Spring 7 pauses a cached context while a class uses another, so the order of the classes matters.
      const args = ['-q', '-B', 'test', '-Dsurefire.runOrder=alphabetical', ...profile]
      await tryExample(t, folder, {
        command: 'mvn',
        args,
        env: { SAMSA_BEHAVIOURS },
        report: surefireReports,
        testsMin: 24,
      })
    })
  }
})
