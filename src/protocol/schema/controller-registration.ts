import {
  array,
  bool,
  type Infer,
  int16,
  int32,
  request,
  response,
  string,
  uint16,
  uuid,
} from '../codec/index.ts'

export const ControllerRegistrationRequest = request('ControllerRegistration', '0', '0+', () => ({
  controllerId: int32,
  incarnationId: uuid,
  zkMigrationReady: bool,
  listeners: array({
    name: string,
    host: string,
    port: uint16,
    securityProtocol: int16,
  }),
  features: array({
    name: string,
    minSupportedVersion: int16,
    maxSupportedVersion: int16,
  }),
}))
export type ControllerRegistrationRequest = Infer<typeof ControllerRegistrationRequest>

export const ControllerRegistrationResponse = response('ControllerRegistration', '0', '0+', () => ({
  throttleTimeMs: int32.default(0),
  errorCode: int16,
  errorMessage: string.nullable,
}))
export type ControllerRegistrationResponse = Infer<typeof ControllerRegistrationResponse>
