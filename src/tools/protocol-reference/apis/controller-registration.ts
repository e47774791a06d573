import type { ApiTexts } from '../types.ts'

export const texts: ApiTexts = {
  between: 'controller → active controller',
  purpose:
    'Registers the listeners and supported features of a controller with the active controller.',
  versions: {
    0: 'Initial version (KIP-919).',
  },
  errors: ['NOT_CONTROLLER', 'CLUSTER_AUTHORIZATION_FAILED'],
  request: {
    controllerId: 'The id of the registering controller.',
    zkMigrationReady:
      'Whether the controller is ready for a ZooKeeper migration. Unused since Kafka 4.0.',
  },
  response: {},
}
