import { t } from '#tap'
import { run } from '../../../support/run.ts'

const SAMSA = new URL('../../../../src/index.ts', import.meta.url).href

t.test('the process exits after a cluster with delayed packets has closed', async (t) => {
  const program = `
    import { startCluster } from '${SAMSA}'
    const cluster = await startCluster({ brokers: 2 })
    cluster.degrade({ from: 0, to: 1, delayMs: 3_600_000 })
    cluster.degrade({ from: 1, to: 0, delayMs: 3_600_000 })
    await cluster.createTopic('orders')
    await cluster.close()`
  t.match(await run(process.execPath, ['--input-type=module', '-e', program]), { code: 0 })
})
