// @tools npm jdk maven
// @weight 2
// @timeout 600

import { cpSync } from 'node:fs'
import { t } from '#tap'
import { temporaryDirectory } from '../../support/teardown.ts'
import { SAMSA_BEHAVIOURS, surefireReports, tryExample } from '../examples/example.ts'
import { pathWithSamsa } from './built.ts'

t.test('the Java kit', async (t) => {
  const folder = temporaryDirectory(t)
  cpSync('kits/java', folder, { recursive: true })
  await tryExample(t, folder, {
    command: 'mvn',
    args: ['-q', '-B', 'test'],
    env: { SAMSA_BEHAVIOURS, PATH: await pathWithSamsa(t) },
    report: surefireReports,
  })
})
