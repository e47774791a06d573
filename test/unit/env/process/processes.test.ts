import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { t } from '#tap'
import { isAlive } from '../../../../src/env/process/processes.ts'
import { skipUnlessLinux } from '../../../support/platform.ts'
import { until } from '../../../support/until.ts'

t.test(
  'a zombie process counts as exited',
  skipUnlessLinux('zombies are detected through /proc'),
  async (t) => {
    t.ok(isAlive(process.pid))
    const parent = spawn('sh', ['-c', 'sleep 0 & echo $!; exec sleep 60'])
    t.teardown(() => parent.kill())
    const [output] = await once(parent.stdout, 'data')
    await until(() => !isAlive(Number(output)), 'the process to be gone')
  },
)
