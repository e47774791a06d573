import t from 'tap'
import { BackgroundBroker } from '../../../../src/cli/discovery/background-broker.js'
import { NodeDisk } from '../../../../src/env/disk/node-disk.js'
import { temporaryDirectory } from '../../../support/teardown.js'

/** Simulates a broker that exits and removes its directory just before the lock is tested. */
class VanishingDisk extends NodeDisk {
  override lock(path: string) {
    this.remove(path)
    return super.lock(path)
  }
}

t.test('a broker that exits during a status check is reported as stopped', async (t) => {
  const environment = { XDG_STATE_HOME: temporaryDirectory(t) }
  const disk = new VanishingDisk()
  const directory = `${environment.XDG_STATE_HOME}/samsa/one`
  disk.makeDirectory(directory)
  const none = { directories: null, controlUrl: null, schemaRegistryUrl: null, logins: null }
  const state = { pid: 1, addresses: 'localhost:9092', startedMs: 0, ...none }
  new BackgroundBroker(disk, directory).publish(state)

  const [found] = BackgroundBroker.all(disk, environment)
  t.equal(await found!.isRunning(), false)
  t.strictSame(found!.state, state)
  t.doesNotThrow(() => found!.remove())
})
