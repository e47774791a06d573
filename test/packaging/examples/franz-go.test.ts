import { resolve } from 'node:path'
import t from 'tap'
import { pathWithSamsa } from '../release/built.js'
import { copyExample, reportIn, tryExample } from './example.js'
import { mustRun } from './package.js'
import { goTests } from './report.js'

t.test('franz-go with go test', async (t) => {
  const folder = copyExample(t, 'franz-go')
  const replace = `-replace=samsa=${resolve('kits/go')}`
  await mustRun('go', ['mod', 'edit', replace], { cwd: folder })
  await tryExample(t, folder, {
    command: 'sh',
    args: ['-c', 'go test -json > report.json'],
    env: { PATH: await pathWithSamsa(t) },
    report: reportIn('report.json', goTests),
  })
})
