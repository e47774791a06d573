import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { t } from '#tap'
import { welcome } from '../../../../../src/tools/cli/start/welcome.ts'

const displayedPath = (directory: string) => {
  const started = { addresses: 'localhost:9092', directories: [directory], servesClients: true }
  return /in (.*)$/.exec(welcome(started, {}, undefined)[0]!)![1]
}

t.test('the data path is shown relative to the working directory', async (t) => {
  t.equal(displayedPath(resolve('samsa-data')), 'samsa-data')
  t.equal(displayedPath(process.cwd()), '.')
  t.equal(displayedPath(join(tmpdir(), 'data')), join(tmpdir(), 'data'))
  const here = process.cwd()
  process.chdir('/')
  t.teardown(() => process.chdir(here))
  t.equal(displayedPath('/var/lib/samsa/data'), '/var/lib/samsa/data')
})
