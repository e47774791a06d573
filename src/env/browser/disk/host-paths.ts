import type * as Node from '../../disk/host-paths.ts'
import { unavailable } from '../unavailable.ts'

const missing = unavailable('The file system')

export const basename: typeof Node.basename = missing
export const dirname: typeof Node.dirname = missing
export const fileURLToPath: typeof Node.fileURLToPath = missing
export const isAbsolute: typeof Node.isAbsolute = missing
export const join: typeof Node.join = missing
export const normalize: typeof Node.normalize = missing
export const sep: typeof Node.sep = '/'
