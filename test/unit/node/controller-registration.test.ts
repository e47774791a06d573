import t from 'tap'
import type { ControllerApi } from '../../../src/controller/channel.js'
import { silentLogger } from '../../../src/env/logger.js'
import { seededRandom } from '../../../src/env/random.js'
import { MetadataState } from '../../../src/metadata/metadata-state.js'
import { ControllerRegistration } from '../../../src/node/controller-registration.js'
import { ManualClock } from '../../support/storage/storage-fixture.js'
import { until } from '../../support/until.js'

/** 3.7-IV0 */
const FIRST_WITH_CONTROLLERS = 15

t.test('a controller registers once metadata.version supports it', async (t) => {
  const asked: ControllerApi[] = []
  const registration = new ControllerRegistration({
    self: { nodeId: 1, endpoints: [] },
    channel: {
      request: async (api) => {
        asked.push(api)
        return { errorCode: 0, errorMessage: null } as never
      },
    },
    clock: new ManualClock(),
    random: seededRandom(1),
    logger: silentLogger,
  })
  t.teardown(() => registration.close())
  const state = new MetadataState('c2Ftc2EtdGVzdC1jbHVzdA')
  const reaches = (featureLevel: number): void => {
    const data = { name: 'metadata.version', featureLevel }
    state.replay({ type: 'FeatureLevelRecord', data })
    registration.onMetadataUpdate(state.takeDelta(), state)
  }
  reaches(FIRST_WITH_CONTROLLERS - 1)
  registration.onControllerChange({ leaderId: 2, epoch: 1 })
  t.strictSame(asked, [])
  reaches(FIRST_WITH_CONTROLLERS)
  reaches(FIRST_WITH_CONTROLLERS + 1)
  await until(() => asked.length > 0, 'it to register')
  t.strictSame(asked, ['ControllerRegistration'])
})
