// @tools npm go
// @timeout 600

import { cpSync } from 'node:fs'
import { t } from '#tap'
import { temporaryDirectory } from '../../support/teardown.ts'
import { reportIn, SAMSA_BEHAVIOURS, tryExample } from '../examples/example.ts'
import { goTests } from '../examples/report.ts'
import { pathWithSamsa } from './built.ts'

t.test('the Go kit', async (t) => {
  const folder = temporaryDirectory(t)
  cpSync('kits/go', folder, { recursive: true })
  await tryExample(t, folder, {
    command: 'sh',
    args: ['-c', 'go vet . && go test -json > report.json'],
    env: { SAMSA_BEHAVIOURS, PATH: await pathWithSamsa(t) },
    report: reportIn('report.json', goTests),
  })
})
