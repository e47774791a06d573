import { type Infer, int16, int32, request, response, string } from '../codec/index.ts'

export const UnregisterControllerRequest = request('UnregisterController', '0', '0+', () => ({
  controllerId: int32,
}))
export type UnregisterControllerRequest = Infer<typeof UnregisterControllerRequest>

export const UnregisterControllerResponse = response('UnregisterController', '0', '0+', () => ({
  throttleTimeMs: int32.default(0),
  errorCode: int16,
  errorMessage: string.nullable,
}))
export type UnregisterControllerResponse = Infer<typeof UnregisterControllerResponse>
