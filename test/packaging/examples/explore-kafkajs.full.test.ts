// @tools npm
// @weight 2
// @timeout 600

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { installedExample } from './example.ts'
import { runWithoutTap } from './package.ts'

t.test('the README: find the bug, fix it and replay', async (t) => {
  const cwd = await installedExample(t, 'explore-kafkajs')
  const found = await runWithoutTap('npm', ['run', 'explore'], { cwd, timeoutMs: 180_000 })
  t.equal(found.code, 1, found.stderr)
  t.match(found.stdout, /FAILED: kill the service just after OffsetCommit 1 for orders/)
  t.match(found.stdout, /No invoice for o1/)

  const path = join(cwd, 'service.js')
  const swapped = /( +await consumer\.commitOffsets.*\n)( +await producer\.send.*\n)/
  writeFileSync(path, readFileSync(path, 'utf8').replace(swapped, '$2$1'))
  const replay = /^ {2}(samsa explore --replay .*)$/m.exec(found.stdout)![1]
  const fixed = await runWithoutTap('npm', ['exec', '-c', replay!], { cwd, timeoutMs: 60_000 })
  t.equal(fixed.code, 0, fixed.stderr)
  t.match(fixed.stdout, /The test passed: kill the service/)
})
