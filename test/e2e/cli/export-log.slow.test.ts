import fs from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { startBroker } from '../../../src/index.ts'
import { samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

t.test('decode --export prints the committed records of a log, or nothing', async (t) => {
  const directory = temporaryDirectory(t)
  const plain = { partition: 1, key: 'k', value: { base64: '/wA=' }, headers: { h: 'v' } }
  const transactional = (['aborted', 'committed', 'open'] as const).map((transaction) => ({
    partition: 1,
    value: transaction,
    transaction,
  }))
  const seed = { topics: { orders: { partitions: 2, records: [plain, ...transactional] } } }
  await using broker = await startBroker({ directory, seed })
  const fetched = await samsa(
    t,
    directory,
    'export',
    'orders',
    '--allow-incomplete',
    '--bootstrap',
    broker.bootstrapServers,
  )
  await broker.close()

  const exportLog = (...args: string[]) => samsa(t, directory, 'decode', '--export', ...args)
  const { stdout, stderr } = await exportLog('orders-1')
  t.equal(stdout.trim().split('\n').length, 2)
  t.equal(stdout, fetched.stdout.replace(',"partitionCount":2', ''))
  t.match(stderr, /no commit marker in orders-1: 2/)

  t.match(await exportLog('missing-0'), { exitCode: 2, stderr: /not a partition's directory/ })
  t.match(await exportLog('orders-1', '--filter', 'x'), {
    exitCode: 2,
    stderr: /cannot be combined/,
  })
  const segment = join(directory, 'orders-1', `${'0'.repeat(20)}.log`)
  fs.truncateSync(segment, fs.statSync(segment).size - 1)
  t.match(await exportLog('orders-1'), { exitCode: 1, stdout: '', stderr: /damaged batch at byte/ })
})
