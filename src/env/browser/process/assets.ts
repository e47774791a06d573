import type * as Node from '../../process/assets.ts'
import { unavailable } from '../unavailable.ts'

const missing = unavailable('Reading the installed files')

export const readAsset: typeof Node.readAsset = missing
