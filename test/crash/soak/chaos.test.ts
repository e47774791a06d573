import t from 'tap'
import { testChaos } from '../chaos/run.js'

testChaos(t, 60 * Number(process.env.SOAK_CHAOS_MINUTES ?? 10))
