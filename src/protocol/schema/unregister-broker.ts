import { brokerId, type Infer, int16, int32, request, response, string } from '../codec/index.ts'

export const UnregisterBrokerRequest = request('UnregisterBroker', '0', '0+', () => ({
  brokerId: brokerId,
}))
export type UnregisterBrokerRequest = Infer<typeof UnregisterBrokerRequest>

export const UnregisterBrokerResponse = response('UnregisterBroker', '0', '0+', () => ({
  throttleTimeMs: int32.default(0),
  errorCode: int16,
  errorMessage: string.nullable,
}))
export type UnregisterBrokerResponse = Infer<typeof UnregisterBrokerResponse>
