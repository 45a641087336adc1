/**
 * The pods' preStop hook. Kubernetes does not say why a pod stops, so this asks for the StatefulSet's size. A pod that
 * is scaled away drains first. Any other comes back with its volume, and moving its data would be wasted.
 */
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { get } from 'node:https';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';

const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
/** The Service sends new connections for a moment after a pod is deleted. */
const SERVICE_MS = 5000;
const TRIES = 5;
const PAUSE_MS = 2000;
const ANSWER_MS = 3000;

const { POD_NAME, POD_NAMESPACE, KUBERNETES_SERVICE_HOST, KUBERNETES_SERVICE_PORT } = process.env;
const [, statefulSet, ordinal] = /^(.+)-(\d+)$/.exec(POD_NAME);

/** 0 if the StatefulSet has been deleted. */
async function wantedPods() {
  const request = get({
    host: KUBERNETES_SERVICE_HOST,
    port: KUBERNETES_SERVICE_PORT,
    path: `/apis/apps/v1/namespaces/${POD_NAMESPACE}/statefulsets/${statefulSet}/scale`,
    headers: { authorization: `Bearer ${readFileSync(`${ACCOUNT}/token`, 'utf8')}` },
    ca: readFileSync(`${ACCOUNT}/ca.crt`),
    signal: AbortSignal.timeout(ANSWER_MS),
  });
  const [response] = await once(request, 'response');
  const { spec, message } = await json(response);
  if (response.statusCode === 404) return 0;
  if (response.statusCode !== 200) throw new Error(`the API server answers: ${message}`);
  return spec.replicas ?? 0;
}

function drain() {
  const { status } = spawnSync('ringshard', ['cluster', 'drain', POD_NAME], { stdio: 'inherit' });
  if (status !== 0) throw new Error(`${POD_NAME} was not drained`);
}

await sleep(SERVICE_MS);
for (let tries = 1; ; tries++) {
  try {
    const pods = await wantedPods();
    // With 0 the whole cluster stops, and its data stays on the volumes.
    if (pods > 0 && Number(ordinal) >= pods) drain();
    break;
  } catch (error) {
    console.error(error.name === 'AbortError' ? 'the API server does not answer' : error.message);
    // Kubernetes records the output as a FailedPreStopHook event, and stops the pod all the same.
    if (tries === TRIES) process.exit(1);
    await sleep(PAUSE_MS);
  }
}
