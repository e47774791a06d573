import type * as Node from '../../process/runtime-require.ts'
import { unavailable } from '../unavailable.ts'

const missing = unavailable('Loading a package')

export const moduleBase: typeof Node.moduleBase = 'about:blank'
export const runtimeRequire: typeof Node.runtimeRequire = Object.assign(missing, {
  resolve: missing,
})
