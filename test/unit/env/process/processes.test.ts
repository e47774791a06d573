import { spawn } from 'node:child_process'
import { once } from 'node:events'
import t from 'tap'
import { isAlive } from '../../../../src/env/process/processes.js'
import { skipUnlessLinux } from '../../../support/platform.js'
import { until } from '../../../support/until.js'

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
