import { t } from '#tap'
import { NodeDisk } from '../../../../../src/env/disk/node-disk.ts'
import {
  BrokerRecord,
  type BrokerState,
  publishCopy,
} from '../../../../../src/tools/cli/discovery/broker-record.ts'
import { findBrokerAt } from '../../../../../src/tools/cli/discovery/local-brokers.ts'
import { directoryWith } from '../../../../support/files.ts'

const STATE = { pid: 1, addresses: 'node1:9092', startedMs: 0 }
const CONSOLE = 'http://127.0.0.1:1/console/'
const RECORDS = {
  'this release': {
    'samsa/one/state.json': JSON.stringify({
      ...STATE,
      isBackground: true,
      host: 'node1',
      consoleUrl: CONSOLE,
    }),
  },
}

t.test('a broker that exits during a status check is reported as stopped', async (t) => {
  const home = directoryWith(t, RECORDS['this release'])
  const [found] = BrokerRecord.all({ XDG_STATE_HOME: home, TMPDIR: home })
  new NodeDisk().remove(found!.directory)
  t.equal(await found!.isRunning(), false)
  t.match(found!.state, STATE)
  await t.resolves(found!.remove())
})

for (const [release, files] of Object.entries(RECORDS)) {
  t.test(`a broker of ${release} is found for loopback and --host, while it runs`, async (t) => {
    const home = directoryWith(t, files)
    const find = async (host: string) =>
      (await findBrokerAt([{ host, port: 9092 }], { XDG_STATE_HOME: home, TMPDIR: home }))?.state
        .consoleUrl
    t.equal(await find('localhost'), undefined)
    const lock = await new NodeDisk().lock(`${home}/samsa/one`)
    t.equal(await find('localhost'), CONSOLE)
    t.equal(await find('node1'), CONSOLE)
    t.equal(await find('node2'), undefined)
    lock.release()
  })
}

t.test('a record in a data directory runs only while its process holds the lock', async (t) => {
  const data = directoryWith(t, {})
  const isRunning = (state: object) => {
    const whole = {
      ...STATE,
      pid: process.pid,
      directories: [data],
      ...state,
    } as unknown as BrokerState
    publishCopy(data, `${data}/state`, whole)
    return BrokerRecord.inDataDirectory(data)?.isRunning()
  }
  t.equal(await isRunning({}), false)
  const lock = await new NodeDisk().lock(data)
  t.equal(await isRunning({}), true)
  t.equal(await isRunning({ pid: 2 ** 30 }), false, 'another process has the lock')
  t.equal(await isRunning({ directories: [`${data}-original`] }), undefined, 'the data is a copy')
  lock.release()
})
