import { t } from '#tap'
import type { ControllerApi } from '../../../src/controller/channel.ts'
import { silentLogger } from '../../../src/env/logger.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { MetadataState } from '../../../src/metadata/metadata-state.ts'
import { ControllerRegistration } from '../../../src/node/controller-registration.ts'
import { ManualClock } from '../../support/storage/storage-fixture.ts'
import { until } from '../../support/until.ts'

/** 3.7-IV0 */
const FIRST_WITH_CONTROLLERS = 15

t.test('a controller registers once metadata.version supports it', async (t) => {
  const requests: ControllerApi[] = []
  const registration = new ControllerRegistration({
    self: { nodeId: 1, endpoints: [] },
    channel: {
      request: async (api) => {
        requests.push(api)
        return { errorCode: 0, errorMessage: null } as never
      },
    },
    clock: new ManualClock(),
    random: seededRandom(1),
    logger: silentLogger,
  })
  t.teardown(() => registration.close())
  const state = new MetadataState('c2Ftc2EtdGVzdC1jbHVzdA')
  const setMetadataVersion = (featureLevel: number): void => {
    const data = { name: 'metadata.version', featureLevel }
    state.replay({ type: 'FeatureLevelRecord', data })
    registration.onMetadataUpdate(state.takeDelta(), state)
  }
  setMetadataVersion(FIRST_WITH_CONTROLLERS - 1)
  registration.onControllerChange({ leaderId: 2, epoch: 1 })
  t.strictSame(requests, [])
  setMetadataVersion(FIRST_WITH_CONTROLLERS)
  setMetadataVersion(FIRST_WITH_CONTROLLERS + 1)
  await until(() => requests.length > 0, 'the registration')
  t.strictSame(requests, ['ControllerRegistration'])
})
