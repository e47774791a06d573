import { t } from '#tap'
import { Admin } from '../../../../../src/tools/admin/admin.ts'
import { batchDetail, batchPage } from '../../../../../src/tools/console/log-files/batches.ts'
import { fileSections } from '../../../../../src/tools/console/log-files/file-sections.ts'
import { logDetail } from '../../../../../src/tools/console/log-files/log-detail.ts'
import { locateLog } from '../../../../../src/tools/console/log-files/log-files.ts'
import { BrokerParts } from '../../../../../src/tools/embedded/nodes/broker-parts.ts'

const PASSWORD = 'geheimnis'

t.test('redacts passwords from the bytes of the metadata log', async (t) => {
  const parts = await BrokerParts.create({})
  await parts.start()
  t.teardown(() => parts.stop())
  const { node, running } = parts
  const admin = new Admin(() => running)
  const name = 'listener.name.inner.ssl.key.password'
  await admin.changeConfigs(4, `${node.nodeId}`, new Map([[name, PASSWORD]]))

  const { logs } = running.services
  const files = { nodeId: 1, disk: node.disk, directories: logs.directories, logs: () => [] }
  const place = locateLog([files], 1, '__cluster_metadata-0')!
  const [segment] = logDetail(place, 0).segments
  const batches = batchPage(place, segment!.baseOffset, 0).batches.map(({ position }) =>
    batchDetail(place, segment!.baseOffset, position),
  )
  const log = `${place.path}/${'0'.repeat(20)}.log`
  const sections = [...batches, ...(await fileSections(place.disk, log))]
  const texts = sections.map(({ bytes }) => Buffer.from(bytes, 'base64').toString('latin1'))
  t.equal(texts.filter((text) => text.includes(name)).length, 2, 'the config name is not redacted')
  t.notOk(texts.some((text) => text.includes(PASSWORD)))
  t.notMatch(JSON.stringify(sections), new RegExp(Buffer.from(PASSWORD).toString('hex')))
  t.notMatch(JSON.stringify(sections), new RegExp(PASSWORD))
})
