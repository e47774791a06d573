// @timeout 900

// Follows the remedies that apply only to nodes that are started separately.
import { t } from '#tap'
import { freePort } from '../../support/ports.ts'
import { until } from '../../support/until.ts'
import { CONTROLLER, moveMetadataCopiesAway, storedCluster } from './stored-cluster.ts'
import { addressOf, follow, TIMEOUT_MS, Workspace } from './workspace.ts'

const stored = await storedCluster(t)

/** Starts the controller, and returns a function that gives a broker's options. */
async function startController(w: Workspace) {
  const address = `localhost:${await freePort()}`
  const options = (role: string, id: number, listener: string) =>
    [
      `--data-dir data/${role}-${id}`,
      `process.roles=${role}`,
      `node.id=${id}`,
      `listeners=${listener}`,
      'controller.listener.names=CONTROLLER',
      `controller.quorum.voters=3000@${address}`,
      'broker.session.timeout.ms=3000',
      'broker.heartbeat.interval.ms=300',
      // The offsets in the metadata log must not depend on the elapsed time.
      'metadata.max.idle.interval.ms=0',
    ].join(' --set ')
  const controller = w.start(options('controller', 3000, `CONTROLLER://${address}`))
  await controller.ready(TIMEOUT_MS)
  return { controller, broker: (id: number) => options('broker', id, 'PLAINTEXT://localhost:0') }
}

async function valuesOfCluster(w: Workspace): Promise<string> {
  const { broker } = await startController(w)
  return w.values(broker(1))
}

t.test('an emptied broker needs the cluster ID, and then an election', async (t) => {
  const w = new Workspace(t, stored)
  w.remove('data/broker-1')
  const { broker } = await startController(w)
  const address = await addressOf(w.start(broker(0)))
  const runAdvice = (message: string, command: RegExp) =>
    w.run(command.exec(message)![0].replace('HOST:PORT', address))

  const status = await runAdvice(
    await w.refusal(broker(1)),
    /tool kafka-metadata-quorum .* --status/,
  )
  const options = `${broker(1)} --cluster-id=${/ClusterId:\s*(\S+)/.exec(status)![1]}`
  await runAdvice(await w.refusal(options), /tool kafka-leader-election .*-partitions/)
  t.equal(await w.values(options), 'abc')
})

t.test('a broker waits for a controller that has an old copy of its directory', async (t) => {
  const w = new Workspace(t, stored)
  w.copy('old', CONTROLLER)
  const { controller, broker } = await startController(w)
  const waiting = w.start(broker(1))
  await until(() => waiting.stderr.includes('Still waiting'), 'the warning', TIMEOUT_MS)
  for (const node of [waiting, controller]) await node.kill('SIGTERM')
  w.remove('data/broker-1/.samsa.sock')
  await follow(t, w, waiting.stderr, {
    'restore the latest one': async (t, w) => {
      w.move('latest', CONTROLLER)
      t.equal(await valuesOfCluster(w), 'abc')
    },
    'move its __cluster_metadata-0': async (t, w) => {
      moveMetadataCopiesAway(w)
      t.equal(await valuesOfCluster(w), 'abc')
    },
  })
})

t.test("a broker's metadata has diverged from the controller's", async (t) => {
  const w = new Workspace(t, stored)
  w.copy('old', CONTROLLER)
  moveMetadataCopiesAway(w)
  const old = await startController(w)
  const running = w.start(old.broker(1))
  // In the latest log, the reused epoch ends inside the batch that creates this topic.
  await w.run(`topics create wide --partitions 100 --bootstrap ${await addressOf(running)}`)
  for (const node of [running, old.controller]) await node.kill('SIGTERM')
  w.move('latest', CONTROLLER)
  const { broker } = await startController(w)
  const message = await w.refusal(broker(1))
  t.match(message, /Move .*broker-1.__cluster_metadata-0 out of the log directory/)
  t.notMatch(message, /"stack"/)
  w.move('data/broker-1/__cluster_metadata-0', 'diverged')
  t.equal(await w.values(broker(1)), 'abc')
})

t.test("a node's directory without its configuration", async (t) => {
  const w = new Workspace(t, stored)
  w.move('data/broker-1', 'node')
  const message = await w.refusal('--port 0 --data-dir node')
  t.match(message, /start a copy.*own configuration/, 'the remedy that changes nothing is first')
  await follow(t, w, message, {
    'start a copy': async (t, w) => {
      w.copy('node', 'copy')
      const [setting] = /--set controller.quorum.voters=\S+/.exec(message)!
      t.equal(await w.values(`--port 0 --data-dir copy ${setting}`), 'abc')
    },
    'with its own configuration': async (t, w) => {
      w.move('node', 'data/broker-1')
      t.equal(await valuesOfCluster(w), 'abc')
    },
  })
})
