// @timeout 5400

import { t } from '#tap'
import { testChaos } from '../chaos/run.ts'

testChaos(t, 60 * Number(process.env.SOAK_CHAOS_MINUTES ?? 10))
