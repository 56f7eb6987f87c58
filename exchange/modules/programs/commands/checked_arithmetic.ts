/** VM24: makes the AssemblyScript compiler check integer arithmetic. It has no option for that, and only it knows an operand's type and
 *  sign. So the methods that emit an operator are wrapped, and call the functions of guest/runtime.as. */

type Code = number;

interface Type {
  readonly isIntegerValue: boolean;
  readonly isBooleanValue: boolean;
  readonly isSignedIntegerValue: boolean;
  readonly size: number;
}

interface Range {
  readonly source: { readonly isLibrary: boolean; readonly simplePath: string };
  toString(): string;
}

interface Node {
  readonly range: Range;
}

interface Unary extends Node {
  readonly operator: number;
  readonly operand: Node & { readonly isNumericLiteral: boolean };
}

interface Binary extends Node {
  readonly operator: number;
  readonly left: Node;
}

/** The part of the class `Compiler` that is used here. */
interface Compiler {
  readonly program: { lookup(name: string): unknown; requireFunction(name: string, types: readonly Type[]): unknown };
  readonly resolver: { resolveExpression(node: Node, flow: unknown, type: Type, reportMode: number): Type | null };
  readonly currentFlow: { readonly sourceFunction: { readonly declaration: Node }; is(flag: number): boolean };
  readonly currentType: Type;
  makeCallDirect(callee: unknown, operands: readonly Code[], node: Node): Code;
  compileExpression(node: Node, type: Type, constraints: number): Code;
  makeAdd(left: Code, right: Code, type: Type, node: Node): Code;
  makeSub: Compiler["makeAdd"];
  makeMul: Compiler["makeAdd"];
  makeDiv: Compiler["makeAdd"];
  makePow: Compiler["makeAdd"];
  error(code: number, range: Range, message: string): void;
  compileCallExpressionBuiltin(callee: { readonly internalName: string }, node: Node, type: Type): Code;
  compileBinaryExpression(node: Binary, type: Type, constraints: number): Code;
  convertExpression(code: Code, from: Type, to: Type, isExplicit: boolean, node: Node): Code;
  compileUnaryPrefixExpression(node: Unary, type: Type, constraints: number): Code;
  compileUnaryPostfixExpression: Compiler["compileUnaryPrefixExpression"];
}

/** The part of the package `assemblyscript` that is used here. */
export interface AssemblyScript {
  readonly Compiler: { readonly prototype: Compiler };
  readonly Node: {
    createBinaryExpression(operator: number, left: Node, right: Node, range: Range): Node;
    createIntegerLiteralExpression(value: unknown, range: Range): Node;
  };
  readonly Type: { readonly auto: Type; readonly void: Type };
  readonly Token: Readonly<Record<"Plus" | "Minus" | "Plus_Plus" | "Minus_Minus" | "Plus_Equals" | "Minus_Equals", number>>;
  readonly DiagnosticCode: { readonly User_defined_0: number };
  operatorTokenToString(operator: number): string;
  readonly FlowFlags: { readonly UncheckedContext: number };
  readonly ReportMode: { readonly Swallow: number };
}

/** Our runtime takes the place of this file of the compiler. */
export const RUNTIME_NAME = "index-stub";

/** These wrap on purpose, and check their own results. */
const OWN_FILES = [RUNTIME_NAME, "sealstone"];

const ABS = "~lib/builtins/abs";
const COMPOUND_ASSIGNMENT = /^([-+*/%&|^]|\*\*|<<|>>>?)=$/;
/** A call, a step or an assignment. */
const EFFECT = /[\w>)\]]\s*\(|\+\+|--|[^=!<>]=[^=]/;
const CAST = /(?<![\w.])[iu](8|16|32|64|size)\(/g;

const wrapped = new WeakSet<AssemblyScript>();

/** It changes only compilations with our runtime, and may be called again. */
export function checkArithmetic(library: AssemblyScript): void {
  if (wrapped.has(library)) return;
  wrapped.add(library);
  const { prototype } = library.Compiler;

  const isChecked = (compiler: Compiler, type: Type): boolean =>
    isAuthors(compiler) && type.isIntegerValue && !type.isBooleanValue && !compiler.currentFlow.is(library.FlowFlags.UncheckedContext);

  const builtin = prototype.compileCallExpressionBuiltin;
  prototype.compileCallExpressionBuiltin = function (this: Compiler, callee, node, type) {
    const code = builtin.call(this, callee, node, type);
    return callee.internalName === ABS && isChecked(this, this.currentType) ? callCheck(this, "Sign", this.currentType, [code]) : code;
  };

  const binary = prototype.compileBinaryExpression;
  prototype.compileBinaryExpression = function (this: Compiler, node, type, constraints) {
    if (COMPOUND_ASSIGNMENT.test(library.operatorTokenToString(node.operator))) refuseEffects(library, this, node.left);
    return binary.call(this, node, type, constraints);
  };

  for (const operator of ["Add", "Sub", "Mul", "Div", "Pow"] as const) {
    const plain = prototype[`make${operator}`];
    prototype[`make${operator}`] = function (this: Compiler, left, right, type, node) {
      return isChecked(this, type) ? callCheck(this, operator, type, [left, right]) : plain.call(this, left, right, type, node);
    };
  }

  // The language converts between signed and unsigned without being asked, which would turn a debt into a huge amount.
  const convert = prototype.convertExpression;
  prototype.convertExpression = function (this: Compiler, code, from, to, isExplicit, node) {
    const plain = (given: Code): Code => convert.call(this, given, from, to, isExplicit, node);
    if (isExplicit || from.isSignedIntegerValue === to.isSignedIntegerValue || !isChecked(this, from) || !isChecked(this, to))
      return plain(code);
    if (from.isSignedIntegerValue) return plain(callCheck(this, "Sign", from, [code]));
    return to.size > from.size ? plain(code) : callCheck(this, "Sign", to, [plain(code)]);
  };

  for (const position of ["Prefix", "Postfix"] as const) {
    const plain = prototype[`compileUnary${position}Expression`];
    prototype[`compileUnary${position}Expression`] = function (this: Compiler, node, type, constraints) {
      const { Token, Type, ReportMode } = library;
      if (node.operator === Token.Plus_Plus || node.operator === Token.Minus_Minus) {
        refuseEffects(library, this, node.operand);
        const own = this.resolver.resolveExpression(node.operand, this.currentFlow, Type.auto, ReportMode.Swallow);
        const wantsOld = position === "Postfix" && type !== Type.void;
        if (own !== null && isChecked(this, own)) return this.compileExpression(stepOf(library, node, { wantsOld }), type, constraints);
      }
      const code = plain.call(this, node, type, constraints);
      const isNegation = node.operator === Token.Minus && !node.operand.isNumericLiteral;
      return isNegation && isChecked(this, this.currentType) ? callCheck(this, "Negation", this.currentType, [code]) : code;
    };
  }
}

function isAuthors({ program, currentFlow }: Compiler): boolean {
  const { source } = currentFlow.sourceFunction.declaration.range;
  return !source.isLibrary && !OWN_FILES.includes(source.simplePath) && program.lookup("__checkedAdd") !== null;
}

/** The compiler evaluates the target of `+=` or `++` twice. So `a[next()] += 1` would read one element, and write another. */
function refuseEffects({ DiagnosticCode }: AssemblyScript, compiler: Compiler, { range }: Node): void {
  if (!isAuthors(compiler) || !EFFECT.test(range.toString().replace(CAST, "("))) return;
  compiler.error(DiagnosticCode.User_defined_0, range, "this would be evaluated twice; store the index or the object in a variable first");
}

function callCheck(compiler: Compiler, name: string, type: Type, operands: readonly Code[]): Code {
  const callee = compiler.program.requireFunction(`__checked${name}`, [type]);
  return compiler.makeCallDirect(callee, operands, compiler.currentFlow.sourceFunction.declaration);
}

/** `++x` becomes `x += 1`, and `x++` becomes `(x += 1) - 1` where its value is used. */
function stepOf({ Node, Token }: AssemblyScript, { operator, operand, range }: Unary, { wantsOld }: { readonly wantsOld: boolean }): Node {
  // The package defines its integers of 64 bits as globals.
  const one = Node.createIntegerLiteralExpression(Reflect.get(globalThis, "i64_one"), range);
  const isUp = operator === Token.Plus_Plus;
  const step = Node.createBinaryExpression(isUp ? Token.Plus_Equals : Token.Minus_Equals, operand, one, range);
  return wantsOld ? Node.createBinaryExpression(isUp ? Token.Minus : Token.Plus, step, one, range) : step;
}
