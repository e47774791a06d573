import type * as Node from '../reused-zlib.ts'

export const gunzipInto: typeof Node.gunzipInto = () => undefined
