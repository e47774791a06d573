import t from 'tap'
import { findLoginFile, openLoginRecord } from '../../../../src/cli/discovery/login-discovery.js'
import { temporaryDirectory } from '../../../support/teardown.js'

t.test('credentials are found for loopback and --host, and for no other host', async (t) => {
  const environment = { XDG_STATE_HOME: temporaryDirectory(t) }
  const record = await openLoginRecord(9092, environment)
  record.publish('/client.properties', 'node1')
  const find = (host: string) => findLoginFile({ host, port: 9092 }, environment)
  t.equal(await find('localhost'), '/client.properties')
  t.equal(await find('node1'), '/client.properties')
  t.equal(await find('node2'), undefined)
  record.remove()
})
