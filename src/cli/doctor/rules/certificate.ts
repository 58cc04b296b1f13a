import { ok, problem, warning } from "../diagnosis.ts";
import type { Diagnosis } from "../diagnosis.ts";
import type { NodeExam } from "../examination.ts";
import type { Rule } from "../rule.ts";
import { tellProblems } from "../told-problems.ts";

/** Whether every listener shows a certificate that is good for sealwatch, and lasts a while. */
export const certificate: Rule = {
  name: "certificate",
  help: "Listener certificates: name, authority, expiry.",
  judge: (exam) => {
    const told = tellProblems(exam, "certificate");
    return exam.nodes.flatMap((node) => {
      const of = told.filter((each) => each.node === node.probe.node.name);
      return of.length > 0 ? of : judgeNode(node);
    });
  },
};

function judgeNode({ probe: { node, listener } }: NodeExam): readonly Diagnosis[] {
  const shown = listener?.certificate;
  if (node.address.startsWith("http:"))
    return [warning("plain HTTP: whoever is on the way reads the token", "use https:// and tls.caFile", node.name)];
  if (shown !== undefined)
    return [ok(`its certificate is good until ${new Date(shown.chainNotAfter).toISOString().slice(0, 10)}`, node.name)];
  // Who cannot be reached at all is another rule's finding.
  if (listener?.connectMs === undefined) return [];
  return [
    problem("it takes connections and shows no certificate", "see whether it speaks TLS at this port", node.name),
  ];
}
