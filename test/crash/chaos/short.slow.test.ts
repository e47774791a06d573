import { t } from '#tap'
import { testChaos } from './run.ts'

testChaos(t, 20)
