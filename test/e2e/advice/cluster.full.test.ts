// @timeout 900

// Follows every remedy in the errors about the directory of `samsa start --brokers`.
import fs from 'node:fs'
import { type Test, t } from '#tap'
import { CONTROLLER, moveMetadataCopiesAway, storedCluster } from './stored-cluster.ts'
import { addressOf, follow, Workspace } from './workspace.ts'

const stored = await storedCluster(t)

t.test("one node's directory, or the cluster's, without --brokers", async (t) => {
  const w = new Workspace(t, stored)
  const alone = (directory: string) => `--port 0 --data-dir ${directory}`
  t.match(await w.refusal(alone('data')), /add --brokers N/)
  t.match(await w.refusal(alone(CONTROLLER)), /--brokers 2/)
  t.match(await w.refusal(`${alone('data/broker-1')} --set node.id=7`), /--brokers 2/)
  const message = await w.refusal(alone('data/broker-1'))
  await follow(t, w, message, {
    '--brokers 2': async (t, w) => t.equal(await w.values(`${alone('data')} --brokers 2`), 'abc'),
    'start a copy': async (t, w) => {
      w.copy('data/broker-1', 'copy')
      const [setting] = /--set controller.quorum.voters=\S+/.exec(message)!
      t.equal(await w.values(`${alone('copy')} ${setting}`), 'abc')
    },
  })
})

for (const mode of ['--brokers', '--processes --brokers']) {
  const cluster = (brokers = 2, directory = 'data') =>
    `--port 0 ${mode} ${brokers} --data-dir ${directory}`
  const servesAfter = (steps: (w: Workspace) => void) => async (t: Test, w: Workspace) => {
    steps(w)
    t.equal(await w.values(cluster()), 'abc')
  }

  t.test(`${mode}: the last in-sync broker's directory is missing`, async (t) => {
    const w = new Workspace(t, stored)
    w.move('data/broker-1', 'unmounted')
    const message = await w.refusal(cluster())
    t.notMatch(message, /leader-election|correct log.dirs/, 'neither is possible here')
    const [setting] = /--set samsa.lost.log.dirs=\S+/.exec(message)!
    await follow(t, w, message, {
      'Mount or restore them': servesAfter((w) => w.move('unmounted', 'data/broker-1')),
      "copy those partitions' directories": servesAfter((w) => {
        for (const name of ['orders-0', 'orders-1'])
          w.copy(`data/broker-0/${name}`, `data/broker-1/${name}`)
      }),
      'To accept the loss': async (t, w) => t.equal(await w.values(`${cluster()} ${setting}`), ''),
    })
  })

  t.test(`${mode}: the controller's directory is missing`, async (t) => {
    const w = new Workspace(t, stored)
    w.remove(CONTROLLER)
    await follow(t, w, await w.refusal(cluster()), {
      'Restore it': servesAfter((w) => w.move('latest', CONTROLLER)),
      'use another directory': async (t, w) => t.equal(await w.warnings(cluster(2, 'new')), ''),
    })
  })

  t.test(`${mode}: a broker has the directory of another`, async (t) => {
    const w = new Workspace(t, stored)
    w.move('data/broker-0', 'own')
    w.copy('data/broker-1', 'data/broker-0')
    const message = await w.refusal(cluster())
    t.notMatch(message, /correct node.id/, 'the cluster sets it')
    await follow(t, w, message, {
      'Replace it with the directory of node 0': servesAfter((w) => w.move('own', 'data/broker-0')),
      'move it out of': servesAfter((w) => w.move('data/broker-0', 'away')),
    })
  })

  t.test(`${mode}: fewer brokers than before`, async (t) => {
    const w = new Workspace(t, stored)
    await w.warnings(cluster(3))
    await follow(t, w, await w.warnings(cluster(2)), {
      'Start with --brokers 3': async (t, w) => t.equal(await w.values(cluster(3)), 'abc'),
      'samsa brokers empty': async (t, w) => {
        const running = w.start(cluster(3))
        await w.run(`brokers empty 2 --bootstrap ${await addressOf(running)}`)
        await running.kill('SIGTERM')
        w.remove('data/broker-2')
        t.equal(await w.warnings(cluster(2)), '')
        t.equal(await w.values(cluster(2)), 'abc')
      },
    })
  })

  t.test(`${mode}: the controller has an old copy of its directory`, async (t) => {
    const w = new Workspace(t, stored)
    w.copy('old', CONTROLLER)
    const message = await w.refusal(cluster())
    await follow(t, w, message, {
      "Restore the controllers' latest data": servesAfter((w) => w.move('latest', CONTROLLER)),
      "move each broker's __cluster_metadata-0": servesAfter(moveMetadataCopiesAway),
    })
  })

  t.test(`${mode}: the logs have later epochs than the metadata`, async (t) => {
    const w = new Workspace(t, stored)
    w.copy('old', CONTROLLER)
    moveMetadataCopiesAway(w)
    await follow(t, w, await w.warnings(cluster()), {
      "restore the controllers' latest data, and move each broker's __cluster_metadata-0":
        servesAfter((w) => {
          w.move('latest', CONTROLLER)
          moveMetadataCopiesAway(w)
        }),
      'samsa decode --export': async (t, w) => {
        const running = w.start(cluster(2, 'new'))
        const bootstrap = `--bootstrap ${await addressOf(running)}`
        await w.run(`topics create orders --partitions 2 ${bootstrap}`)
        for (const name of ['orders-0', 'orders-1']) {
          fs.writeFileSync(
            w.path('log.jsonl'),
            await w.run(`decode --export data/broker-1/${name}`),
          )
          await w.run(`import orders log.jsonl ${bootstrap}`)
        }
        t.equal(await w.valuesOn(running), 'abc')
        await running.kill('SIGTERM')
      },
    })
  })

  t.test(`${mode}: the brokers' metadata has diverged from the controller's`, async (t) => {
    const w = new Workspace(t, stored)
    w.copy('old', CONTROLLER)
    moveMetadataCopiesAway(w)
    await w.warnings(cluster())
    w.move('latest', CONTROLLER)
    const message = await w.refusal(cluster())
    t.notMatch(message, /"stack"/)
    await follow(t, w, message, {
      "move each broker's __cluster_metadata-0": servesAfter(moveMetadataCopiesAway),
    })
  })
}
